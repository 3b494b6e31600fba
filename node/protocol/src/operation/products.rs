//! The last chapters of the table of operations: those for products that have madang inside, and their assistants.

/// Hands the chapters before these, and these, to the macro `$make`.
#[doc(hidden)]
#[macro_export]
macro_rules! with_operations_of_products {
    ($make:ident, $($before:tt)*) => {
        $make! {
            $($before)*
            "Server keys" {
                /// The keys of products' servers, for admins.
                ServerKeys "server_keys" [GET "/v1/server-keys" 200] (Empty => ServerKeys)
                    (Session, Never, Commands, Large, Hidden, server::keys);
                /// Ends a server key, for admins.
                RevokeServerKey "revoke_server_key" [DELETE "/v1/server-keys/{id}" 200] (OfServerKey => Empty)
                    (Session, Never, Commands, Small, Hidden, server::revoke_key);
                /// Creates or updates the user to whom the product's tokens with this subject lead, for server keys.
                ServerUser "server_user" [POST "/v1/server/users" 200] (PutServerUser => Profile)
                    (Session, OnlyKeys + KeyUsers, Commands, Small, Shown, server::user);
                /// Makes a room with its members, or finds the one with this key, for server keys.
                ServerRoom "server_room" [POST "/v1/server/rooms" 200] (MakeServerRoom => Room)
                    (Session, OnlyKeys + KeyRooms, Commands, Small, Shown, server::room);
                /// Changes a room's title, topic or data, for server keys.
                ServerSetRoom "server_set_room" [PATCH "/v1/server/rooms/{room}" 200] (SetServerRoom => Room)
                    (Session, OnlyKeys + KeyRooms, Commands, Small, Shown, server::set_room);
                /// Makes a user a member without an invitation, for server keys.
                ServerAddMember "server_add_member" [POST "/v1/server/rooms/{room}/members/{user}" 200] (AddServerMember => Empty)
                    (Session, OnlyKeys + KeyRooms, Commands, Small, Hidden, server::add_member);
                /// Removes a member, for server keys.
                ServerRemoveMember "server_remove_member" [DELETE "/v1/server/rooms/{room}/members/{user}" 200] (UserInRoom => Empty)
                    (Session, OnlyKeys + KeyRooms, Commands, Small, Hidden, server::remove_member);
                /// Sends a message as a member or as the system, for server keys.
                ServerSend "server_send" [POST "/v1/server/rooms/{room}/messages" 201] (ServerSend => Sent)
                    (Ordered, OnlyKeys + KeySend, Commands, Small, Shown, sending::server_send);
            }
            "Buttons and commands" {
                /// Presses a button of a message.
                Press "press" [POST "/v1/rooms/{room}/messages/{seq}/presses" 200] (PressButton => Sent)
                    (Session, Never, Commands, Small, Hidden, buttons::press);
                /// Names the commands of the calling bot.
                SetCommands "set_commands" [POST "/v1/me/commands" 200] (OwnCommands => OwnCommands)
                    (Session, Send, Commands, Small, Shown, buttons::set_commands);
                /// The commands of a room's bots.
                Commands "commands" [GET "/v1/rooms/{room}/commands" 200] (InRoom => OfferedCommands)
                    (Session, Read, Commands, Large, Hidden, buttons::commands);
            }
            "One webhook for all rooms" {
                /// Sets the address to which the events of a bot's rooms are posted; with a server key, of all rooms.
                SetMyWebhook "set_my_webhook" [POST "/v1/me/webhook" 200] (SetMyWebhook => MyWebhook)
                    (Session, Read + KeyWebhook, Requests, Small, Hidden, own_webhook::set);
                /// The webhook of the calling bot, or of the product.
                MyWebhook "my_webhook" [GET "/v1/me/webhook" 200] (Empty => MyWebhook)
                    (Session, Read + KeyWebhook, Commands, Small, Hidden, own_webhook::get);
                /// Deletes the webhook of the calling bot, or of the product.
                DeleteMyWebhook "delete_my_webhook" [DELETE "/v1/me/webhook" 200] (Empty => Empty)
                    (Session, Read + KeyWebhook, Commands, Small, Hidden, own_webhook::delete);
            }
            "Live messages" {
                /// Adds a part to a message that was sent with `live`.
                Append "append" [POST "/v1/rooms/{room}/messages/{seq}/parts" 200] (AppendPart => PartAppended)
                    (Session, Send + KeySend, Parts, Small, Hidden, live::append);
                /// Ends a live message. The answer means that its whole text is on stable storage.
                Finish "finish" [POST "/v1/rooms/{room}/messages/{seq}/finish" 200] (FinishMessage => Sent)
                    (Session, Send + KeySend, Commands, Small, Shown, live::finish);
                /// The text of a live message so far.
                LiveText "live_text" [GET "/v1/rooms/{room}/messages/{seq}/live" 200] (AtMessage => TextSoFar)
                    (Session, Read + KeySend, Commands, Large, Hidden, live::text);
                /// Asks the sender of a live message to stop.
                AskToStop "ask_to_stop" [POST "/v1/rooms/{room}/messages/{seq}/stop" 200] (AtMessage => Empty)
                    (Session, Send, Commands, Small, Hidden, live::ask_to_stop);
            }
        }
    };
}
