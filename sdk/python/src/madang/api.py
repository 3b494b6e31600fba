"""Types and calls, made from a node's /v1/openapi.json by `make docs`. docs/api describes their fields."""

# mypy: disable-error-code="no-any-return"

from abc import ABC, abstractmethod
from typing import Any, Literal, NotRequired, TypeAlias, TypedDict

__version__ = "0.7.0"

Account = TypedDict("Account", {"created_ms": int, "devices": int, "display_name": str, "logs_in_elsewhere": NotRequired[bool], "role": NotRequired["StaffRole"], "suspended": NotRequired["Suspension"], "user": str})
AccountWithSessions = TypedDict("AccountWithSessions", {"created_ms": int, "devices": int, "display_name": str, "logs_in_elsewhere": NotRequired[bool], "role": NotRequired["StaffRole"], "rooms": int, "second_factor": bool, "sessions": "list[SessionInfo]", "suspended": NotRequired["Suspension"], "user": str})
Accounts = TypedDict("Accounts", {"accounts": "list[Account]", "next": NotRequired[str], "partial": NotRequired[bool], "stale": NotRequired[bool]})
AllRooms = TypedDict("AllRooms", {"next": NotRequired[str], "partial": NotRequired[bool], "rooms": "list[SharedRoom]", "stale": NotRequired[bool]})
Appended = TypedDict("Appended", {"length": int, "stop_asked": NotRequired[bool]})
Audit = TypedDict("Audit", {"entries": "list[AuditEntry]", "next": NotRequired[str], "partial": NotRequired[bool], "stale": NotRequired[bool]})
AuditEntryAccountDeleted = TypedDict("AuditEntryAccountDeleted", {"act": Literal['account_deleted'], "at_ms": int, "by": str, "room_title": NotRequired[str], "user": str})
AuditEntryAppointed = TypedDict("AuditEntryAppointed", {"act": Literal['appointed'], "at_ms": int, "by": str, "role": "StaffRole", "room_title": NotRequired[str], "user": str})
AuditEntryCommunitySet = TypedDict("AuditEntryCommunitySet", {"act": Literal['community_set'], "at_ms": int, "by": str, "field": str, "room_title": NotRequired[str], "value": str})
AuditEntryInvitationRevoked = TypedDict("AuditEntryInvitationRevoked", {"act": Literal['invitation_revoked'], "at_ms": int, "by": str, "link": str, "room_title": NotRequired[str]})
AuditEntryInvited = TypedDict("AuditEntryInvited", {"act": Literal['invited'], "at_ms": int, "by": str, "link": str, "room_title": NotRequired[str]})
AuditEntryKeyMade = TypedDict("AuditEntryKeyMade", {"act": Literal['key_made'], "at_ms": int, "by": str, "name": str, "room_title": NotRequired[str]})
AuditEntryKeyRevoked = TypedDict("AuditEntryKeyRevoked", {"act": Literal['key_revoked'], "at_ms": int, "by": str, "name": str, "room_title": NotRequired[str]})
AuditEntryPasswordRenewed = TypedDict("AuditEntryPasswordRenewed", {"act": Literal['password_renewed'], "at_ms": int, "by": str, "room_title": NotRequired[str], "user": str})
AuditEntryReadmitted = TypedDict("AuditEntryReadmitted", {"act": Literal['readmitted'], "at_ms": int, "by": str, "room_title": NotRequired[str], "user": str})
AuditEntryReport = TypedDict("AuditEntryReport", {"act": Literal['report'], "at_ms": int, "by": str, "note": str, "report": str, "room_title": NotRequired[str], "state": "ReportState"})
AuditEntryResetLinkMade = TypedDict("AuditEntryResetLinkMade", {"act": Literal['reset_link_made'], "at_ms": int, "by": str, "room_title": NotRequired[str], "user": str})
AuditEntryRestored = TypedDict("AuditEntryRestored", {"act": Literal['restored'], "at_ms": int, "by": str, "room_title": NotRequired[str], "user": str})
AuditEntryRoom = TypedDict("AuditEntryRoom", {"act": Literal['room'], "at_ms": int, "by": str, "deed": "RoomDeed", "reason": NotRequired[str], "role": NotRequired["Role"], "room": str, "room_title": NotRequired[str], "seq": NotRequired[int], "user": NotRequired[str]})
AuditEntrySecondFactorRemoved = TypedDict("AuditEntrySecondFactorRemoved", {"act": Literal['second_factor_removed'], "at_ms": int, "by": str, "room_title": NotRequired[str], "user": str})
AuditEntryServer = TypedDict("AuditEntryServer", {"act": Literal['server'], "at_ms": int, "by": str, "deed": "KeyDeed", "name": str, "room": NotRequired[str], "room_title": NotRequired[str], "seq": NotRequired[int], "user": NotRequired[str]})
AuditEntrySessionEnded = TypedDict("AuditEntrySessionEnded", {"act": Literal['session_ended'], "at_ms": int, "by": str, "room_title": NotRequired[str], "user": str})
AuditEntrySuspended = TypedDict("AuditEntrySuspended", {"act": Literal['suspended'], "at_ms": int, "by": str, "reason": str, "room_title": NotRequired[str], "until_ms": int, "user": str})
AuthenticatorSetup = TypedDict("AuthenticatorSetup", {"qr": list[str], "secret": str, "uri": str})
BanInfo = TypedDict("BanInfo", {"at_ms": int, "by": str, "deleted": NotRequired[bool], "display_name": str, "reason": str, "until_ms": int, "user": str})
BanOutcome = TypedDict("BanOutcome", {"deleted": NotRequired[int], "more": NotRequired[bool]})
Bans = TypedDict("Bans", {"bans": "list[BanInfo]", "next": str | None, "partial": NotRequired[bool], "stale": NotRequired[bool]})
BlockInfo = TypedDict("BlockInfo", {"at_ms": int, "user": str})
Blocks = TypedDict("Blocks", {"blocks": "list[BlockInfo]", "next": NotRequired[str]})
BotToken = TypedDict("BotToken", {"created_ms": int, "name": str, "online": bool, "scopes": "list[Scope]", "seen_ms": int, "session": str})
BotTokens = TypedDict("BotTokens", {"tokens": "list[BotToken]"})
Bots = TypedDict("Bots", {"bots": "list[Profile]"})
Button = TypedDict("Button", {"id": str, "label": str, "once": NotRequired[bool], "style": NotRequired["ButtonStyle"]})
CheckedPassword = TypedDict("CheckedPassword", {"weakness": NotRequired["PasswordWeakness"]})
CheckedResetLink = TypedDict("CheckedResetLink", {"second_factor": bool, "user": str})
ClaimedKeyPackage = TypedDict("ClaimedKeyPackage", {"key": str, "package": str, "user": str})
ClaimedKeyPackages = TypedDict("ClaimedKeyPackages", {"packages": "list[ClaimedKeyPackage]"})
ClientLimits = TypedDict("ClientLimits", {"commands_in_flight_max": int, "file_bytes_max": int, "focus_ms": int, "frame_bytes_max": int, "history_page_max": int, "room_sends_per_second": int, "sends_burst": int, "sends_per_second": int, "text_bytes_max": int})
ConfiguredSettings = TypedDict("ConfiguredSettings", {"file_bytes_max": int, "fixed": list[str], "layout": NotRequired["PageLayout"], "push_contact": str, "second_factor": "SecondFactorPolicy", "sign_up": "SignUpBy", "strong_passwords": bool, "team_logo": NotRequired[str], "team_name": str, "user_bytes_max": int, "web_previews": bool, "web_push": bool})
Connected = TypedDict("Connected", {"cache": NotRequired[bool], "cursor": str, "limits": "ClientLimits", "node": str, "nodes": list[str], "ping_ms": int, "regions": NotRequired[bool], "resume": NotRequired["Resume"], "secret_rooms": NotRequired[bool], "session": str, "token_ms": NotRequired[int], "user": str, "web_previews": NotRequired[bool]})
Contact = TypedDict("Contact", {"at_ms": int, "deleted": NotRequired[bool], "display_name": str, "picture": NotRequired[str], "state": "ContactState", "user": str})
Contacts = TypedDict("Contacts", {"contacts": "list[Contact]", "next": NotRequired[str], "partial": NotRequired[bool], "stale": NotRequired[bool]})
ContentFile = TypedDict("ContentFile", {"bytes": NotRequired[int], "duration_ms": NotRequired[int], "file": NotRequired[str], "height": NotRequired[int], "media": NotRequired[str], "mime": NotRequired[str], "name": NotRequired[str], "type": Literal['file'], "url": NotRequired[str], "waveform": NotRequired[list[int]], "width": NotRequired[int]})
ContentImage = TypedDict("ContentImage", {"bytes": NotRequired[int], "duration_ms": NotRequired[int], "file": NotRequired[str], "height": NotRequired[int], "media": NotRequired[str], "mime": NotRequired[str], "name": NotRequired[str], "type": Literal['image'], "url": NotRequired[str], "waveform": NotRequired[list[int]], "width": NotRequired[int]})
ContentOpaque = TypedDict("ContentOpaque", {"data": str, "file": NotRequired[str], "scheme": str, "type": Literal['opaque']})
ContentPoll = TypedDict("ContentPoll", {"answers": list[str], "for_ms": NotRequired[int], "multiple": NotRequired[bool], "secret": NotRequired[bool], "type": Literal['poll']})
ContentSystem = TypedDict("ContentSystem", {"type": Literal['system']})
ContentVoice = TypedDict("ContentVoice", {"bytes": NotRequired[int], "duration_ms": NotRequired[int], "file": NotRequired[str], "height": NotRequired[int], "media": NotRequired[str], "mime": NotRequired[str], "name": NotRequired[str], "type": Literal['voice'], "url": NotRequired[str], "waveform": NotRequired[list[int]], "width": NotRequired[int]})
CreatedBotToken = TypedDict("CreatedBotToken", {"session": str, "token": str})
DefaultRoom = TypedDict("DefaultRoom", {"by": str, "paused": NotRequired["DefaultRoomPause"], "room": str, "title": str})
DefaultRooms = TypedDict("DefaultRooms", {"rooms": "list[DefaultRoom]"})
DeleteMark = TypedDict("DeleteMark", {"at_ms": int, "user": str})
DroppedReply = TypedDict("DroppedReply", {"at_ms": int, "room": str, "why": str})
EditMark = TypedDict("EditMark", {"at_ms": int, "count": int})
Edits = TypedDict("Edits", {"versions": "list[Version]"})
Entry = TypedDict("Entry", {"at_ms": int, "change": NotRequired["ChangeOfAccount"], "device": NotRequired[str], "message": NotRequired["Event"], "reason": "NotificationReason", "reason_message": NotRequired["Event"], "room": NotRequired[str], "seq": NotRequired[int], "session": NotRequired[str], "tag": str, "thread": NotRequired[int], "unread": bool, "user": str})
EventArchived = TypedDict("EventArchived", {"at_ms": int, "kind": Literal['archived'], "room": str, "seq": int, "subject": NotRequired[str], "user": str})
EventBanned = TypedDict("EventBanned", {"at_ms": int, "kind": Literal['banned'], "reason": str, "room": str, "seq": int, "subject": NotRequired[str], "target": str, "until_ms": int, "user": str})
EventChanged = TypedDict("EventChanged", {"at_ms": int, "custom": NotRequired["Custom"], "features": NotRequired["FeaturesChange"], "frozen": NotRequired[bool], "kind": Literal['changed'], "picture": NotRequired[str], "picture_path": NotRequired[str], "places_max": NotRequired[int], "retention": NotRequired["KeptMessages"], "rights": NotRequired["RightsChange"], "room": str, "seq": int, "signals": NotRequired[list[str]], "slow_mode_s": NotRequired[int], "subject": NotRequired[str], "title": NotRequired[str], "topic": NotRequired[str], "user": str})
EventCommit = TypedDict("EventCommit", {"at_ms": int, "cid": str, "kind": Literal['commit'], "previous": int, "restart": NotRequired[bool], "room": str, "seq": int, "subject": NotRequired[str], "user": str})
EventCreated = TypedDict("EventCreated", {"at_ms": int, "kind": Literal['created'], "room": str, "room_kind": "RoomKind", "seq": int, "subject": NotRequired[str], "title": str, "user": str})
EventDeleted = TypedDict("EventDeleted", {"at_ms": int, "kind": Literal['deleted'], "room": str, "seq": int, "subject": NotRequired[str], "target": int, "thread": NotRequired[int], "thread_deleted": NotRequired[int], "user": str})
EventDevices = TypedDict("EventDevices", {"at_ms": int, "kind": Literal['devices'], "room": str, "seq": int, "subject": NotRequired[str], "user": str})
EventEdited = TypedDict("EventEdited", {"at_ms": int, "buttons": NotRequired["list[Button]"], "cid": NotRequired[str], "custom": NotRequired["Custom"], "data": NotRequired[str], "kind": Literal['edited'], "live": NotRequired["LiveState"], "mentions": NotRequired["Mentions"], "room": str, "seq": int, "stopped_by": NotRequired[str], "subject": NotRequired[str], "target": int, "text": NotRequired[str], "user": str})
EventExpired = TypedDict("EventExpired", {"at_ms": int, "before": int, "kind": Literal['expired'], "room": str, "seq": int, "subject": NotRequired[str], "user": str})
EventInvited = TypedDict("EventInvited", {"at_ms": int, "kind": Literal['invited'], "room": str, "seq": int, "subject": NotRequired[str], "target": str, "user": str})
EventJoined = TypedDict("EventJoined", {"at_ms": int, "kind": Literal['joined'], "room": str, "seq": int, "subject": NotRequired[str], "user": str})
EventKicked = TypedDict("EventKicked", {"at_ms": int, "kind": Literal['kicked'], "room": str, "seq": int, "subject": NotRequired[str], "target": str, "user": str})
EventLeft = TypedDict("EventLeft", {"at_ms": int, "kind": Literal['left'], "room": str, "seq": int, "subject": NotRequired[str], "user": str})
EventListening = TypedDict("EventListening", {"at_ms": int, "kind": Literal['listening'], "name": str, "room": str, "seq": int, "subject": NotRequired[str], "user": str})
EventMessage = TypedDict("EventMessage", {"at_ms": int, "bot": NotRequired[bool], "buttons": NotRequired["list[Button]"], "cid": str, "content": NotRequired["Content"], "custom": NotRequired["Custom"], "deleted": NotRequired["DeleteMark"], "edited": NotRequired["EditMark"], "forward": NotRequired["Forwarded"], "imported": NotRequired[bool], "imported_id": NotRequired[str], "keep_unread": NotRequired[bool], "kind": Literal['message'], "live": NotRequired["LiveState"], "live_end_seq": NotRequired[int], "mentions": NotRequired["Mentions"], "pinned_ms": NotRequired[int], "poll": NotRequired["PollResult"], "reactions": NotRequired["list[ReactionCount]"], "replies": NotRequired["ThreadMark"], "reply": NotRequired[int], "room": str, "sender": NotRequired["NameInRoom"], "seq": int, "server": NotRequired[bool], "stop_by": NotRequired[list[str]], "stopped_by": NotRequired[str], "subject": NotRequired[str], "text": str, "thread": NotRequired[int], "thread_number": NotRequired[int], "user": str, "webhook": NotRequired["WebhookAuthor"]})
EventMuted = TypedDict("EventMuted", {"at_ms": int, "kind": Literal['muted'], "room": str, "seq": int, "subject": NotRequired[str], "target": str, "until_ms": int, "user": str})
EventNamed = TypedDict("EventNamed", {"at_ms": int, "kind": Literal['named'], "now": NotRequired["NameInRoom"], "room": str, "seq": int, "subject": NotRequired[str], "target": str, "user": str})
EventPinned = TypedDict("EventPinned", {"at_ms": int, "kind": Literal['pinned'], "on": bool, "room": str, "seq": int, "subject": NotRequired[str], "target": int, "user": str})
EventPollEnded = TypedDict("EventPollEnded", {"at_ms": int, "kind": Literal['poll_ended'], "room": str, "seq": int, "subject": NotRequired[str], "target": int, "user": str})
EventPressed = TypedDict("EventPressed", {"at_ms": int, "button": str, "kind": Literal['pressed'], "once": NotRequired[bool], "room": str, "seq": int, "subject": NotRequired[str], "target": int, "user": str})
EventReacted = TypedDict("EventReacted", {"at_ms": int, "count": int, "emoji": str, "kind": Literal['reacted'], "on": bool, "room": str, "seq": int, "subject": NotRequired[str], "target": int, "user": str})
EventRole = TypedDict("EventRole", {"at_ms": int, "kind": Literal['role'], "role": "Role", "room": str, "seq": int, "subject": NotRequired[str], "target": str, "user": str})
EventRoomDeleted = TypedDict("EventRoomDeleted", {"at_ms": int, "kind": Literal['room_deleted'], "room": str, "seq": int, "subject": NotRequired[str], "user": str})
EventSecretChange = TypedDict("EventSecretChange", {"at_ms": int, "cid": str, "data": str, "kind": Literal['secret_change'], "room": str, "seq": int, "subject": NotRequired[str], "target": int, "user": str})
EventUnarchived = TypedDict("EventUnarchived", {"at_ms": int, "kind": Literal['unarchived'], "room": str, "seq": int, "subject": NotRequired[str], "user": str})
EventUnbanned = TypedDict("EventUnbanned", {"at_ms": int, "kind": Literal['unbanned'], "room": str, "seq": int, "subject": NotRequired[str], "target": str, "user": str})
EventUnmuted = TypedDict("EventUnmuted", {"at_ms": int, "kind": Literal['unmuted'], "room": str, "seq": int, "subject": NotRequired[str], "target": str, "user": str})
EventVoted = TypedDict("EventVoted", {"answers": NotRequired[list[int]], "at_ms": int, "counts": list[int], "kind": Literal['voted'], "room": str, "seq": int, "subject": NotRequired[str], "target": int, "user": str, "voters": int})
EventWatchLinkRevoked = TypedDict("EventWatchLinkRevoked", {"at_ms": int, "kind": Literal['watch_link_revoked'], "link": str, "room": str, "seq": int, "subject": NotRequired[str], "user": str})
ExplainedNotification = TypedDict("ExplainedNotification", {"at_ms": int, "count": int, "devices": "list[SessionResult]", "outcome": "NotificationOutcome", "reason": "NotificationReason", "room": NotRequired[str], "seq": NotRequired[int], "user": str})
Features = TypedDict("Features", {"presence": bool, "preview": NotRequired[bool], "reactions": bool, "receipts": bool, "threads": bool, "typing": bool})
FeaturesChange = TypedDict("FeaturesChange", {"presence": NotRequired[bool], "preview": NotRequired[bool], "reactions": NotRequired[bool], "receipts": NotRequired[bool], "threads": NotRequired[bool], "typing": NotRequired[bool]})
FileAddresses = TypedDict("FileAddresses", {"addresses": dict[str, str], "valid_ms": int})
FirstAdmin = TypedDict("FirstAdmin", {"command": NotRequired[str]})
FollowedThread = TypedDict("FollowedThread", {"last": "Event", "mentions": int, "root": "Event", "unread": int})
FollowedThreads = TypedDict("FollowedThreads", {"next": str | None, "partial": NotRequired[bool], "stale": NotRequired[bool], "threads": "list[FollowedThread]"})
Forwarded = TypedDict("Forwarded", {"at_ms": int, "room": str, "seq": int, "user": str})
FoundEvent = TypedDict("FoundEvent", {"event": "Event", "marks": list[list[int]]})
FoundMessages = TypedDict("FoundMessages", {"found": "list[FoundEvent]", "next": NotRequired[str], "partial": NotRequired[bool], "searched_for": NotRequired[str]})
GuestRights = TypedDict("GuestRights", {"files": bool, "signals": bool})
Inbox = TypedDict("Inbox", {"entries": "list[Entry]", "next": NotRequired[str], "stale": NotRequired[bool], "unread": int})
InboxUnread = TypedDict("InboxUnread", {"unread": int})
InspectedRoom = TypedDict("InspectedRoom", {"members": "list[SharedRoomMember]", "next": NotRequired[str], "room": "SharedRoom"})
Invitation = TypedDict("Invitation", {"at_ms": int, "by": NotRequired[str], "room": "Room"})
Invitations = TypedDict("Invitations", {"invitations": "list[Invitation]", "partial": NotRequired[bool], "stale": NotRequired[bool]})
KeptMessages = TypedDict("KeptMessages", {"days": NotRequired[int], "messages": NotRequired[int]})
LastDeviceResult = TypedDict("LastDeviceResult", {"at_ms": int, "detail": NotRequired[str], "result": "DeviceResult"})
LinkCard = TypedDict("LinkCard", {"host": str, "members": int, "sign_up": bool, "title": str})
LinkInfo = TypedDict("LinkInfo", {"by": str, "code": str, "created_ms": int, "link": str, "sign_up": NotRequired[bool], "until_ms": int, "uses": int, "uses_max": int | None, "watch": NotRequired["GuestRights"]})
Links = TypedDict("Links", {"links": "list[LinkInfo]"})
LiveText = TypedDict("LiveText", {"length": int, "live": "LiveState", "text": str})
LoggedCommit = TypedDict("LoggedCommit", {"commit": NotRequired[str], "roster": dict[str, list[str]], "welcome": NotRequired[str]})
LoggedIn = TypedDict("LoggedIn", {"device_key": NotRequired[str], "nodes": list[str], "session": str, "token": str, "user": str})
LoginProvider = TypedDict("LoginProvider", {"label": str, "url": str})
MailTested = TypedDict("MailTested", {"accepted": bool, "reply": str})
Member = TypedDict("Member", {"bot": NotRequired[bool], "deleted": NotRequired[bool], "display_name": str, "muted_until_ms": NotRequired[int], "nickname": NotRequired[str], "online": bool, "picture": NotRequired[str], "presence": "State", "role": "Role", "state": "MemberState", "user": str})
Members = TypedDict("Members", {"members": "list[Member]", "next": str | None, "partial": NotRequired[bool], "stale": NotRequired[bool]})
MentionList = TypedDict("MentionList", {"mentions": "list[Event]", "next": str | None, "partial": NotRequired[bool], "stale": NotRequired[bool]})
Mentions = TypedDict("Mentions", {"room": NotRequired[bool], "users": NotRequired[list[str]]})
MessageSaved = TypedDict("MessageSaved", {"dropped": NotRequired["SavedMessage"]})
My = TypedDict("My", {"mentions": int, "muted_until_ms": NotRequired[int], "nickname": NotRequired[str], "notify": NotRequired["RoomNotify"], "notify_all": NotRequired[bool], "pinned": bool, "quiet_until_ms": int, "read_seq": int, "read_version": NotRequired[int], "role": "Role", "room_read_seq": NotRequired[int], "state": "MemberState", "threads": NotRequired["list[ThreadReadMark]"], "unread": int, "unread_in_threads": NotRequired[int]})
MyMail = TypedDict("MyMail", {"address": NotRequired[str], "confirmed": bool, "pending": NotRequired[str]})
MyPresence = TypedDict("MyPresence", {"invisible": bool, "status": NotRequired["Status"]})
MyWebhook = TypedDict("MyWebhook", {"created_ms": int, "refused_reply": NotRequired["DroppedReply"], "reports": NotRequired[bool], "secret": NotRequired[str], "since_ms": NotRequired[int], "state": "WebhookState", "unread_after_ms": NotRequired[int], "url": str, "why": NotRequired[str]})
NameInRoom = TypedDict("NameInRoom", {"name": str, "nickname": NotRequired[bool], "role": NotRequired["Role"]})
NewResetLink = TypedDict("NewResetLink", {"expires_ms": int, "link": str})
NewWebhook = TypedDict("NewWebhook", {"secret": NotRequired[str], "url": str, "webhook": str})
Nodes = TypedDict("Nodes", {"limits": "ClientLimits", "nodes": list[str]})
NotificationReport = TypedDict("NotificationReport", {"devices": "list[NotifiedDevice]", "notifications": "list[ExplainedNotification]", "notify": "AccountNotify", "paused_until_ms": NotRequired[int], "quiet_hours": NotRequired["QuietTimes"], "recorded_since_ms": NotRequired[int], "rooms": "list[RoomNotifyChoice]"})
NotificationSettings = TypedDict("NotificationSettings", {"device": NotRequired["DeviceType"], "new_account": NotRequired[bool], "notify": "AccountNotify", "paused_until_ms": NotRequired[int], "quiet_hours": NotRequired["QuietTimes"], "show": "Shows", "web_push_key": NotRequired[str]})
NotifiedDevice = TypedDict("NotifiedDevice", {"device": str, "last": NotRequired["LastDeviceResult"], "session": str, "type": NotRequired["DeviceType"]})
OfferedCommand = TypedDict("OfferedCommand", {"bot": str, "description": str, "name": str, "usage": NotRequired[str]})
OwnCommand = TypedDict("OwnCommand", {"description": str, "name": str, "usage": NotRequired[str]})
OwnCommands = TypedDict("OwnCommands", {"commands": "list[OwnCommand]"})
OwnSecretDevice = TypedDict("OwnSecretDevice", {"batch": int, "key": NotRequired[str], "packages": int, "person_since_ms": NotRequired[int]})
Page = TypedDict("Page", {"cached": NotRequired[bool], "events": "list[Event]", "from_seq": NotRequired[int], "more": bool, "stale": NotRequired[bool], "through_seq": NotRequired[int]})
People = TypedDict("People", {"next": NotRequired[str], "partial": NotRequired[bool], "stale": NotRequired[bool], "users": "list[Person]"})
Person = TypedDict("Person", {"bot": NotRequired[bool], "display_name": str, "picture": NotRequired[str], "user": str})
PinnedMessage = TypedDict("PinnedMessage", {"at_ms": int, "event": "Event", "user": str})
Pins = TypedDict("Pins", {"next": str | None, "pins": "list[PinnedMessage]"})
PollResult = TypedDict("PollResult", {"counts": list[int], "ended_ms": NotRequired[int], "ends_ms": NotRequired[int], "mine": NotRequired[list[int]], "voters": int})
PollVote = TypedDict("PollVote", {"answers": list[int], "user": str})
PollVotes = TypedDict("PollVotes", {"next": str | None, "votes": "list[PollVote]"})
Presence = TypedDict("Presence", {"last_active_ms": NotRequired[int], "state": "State", "status": NotRequired["Status"], "user": str})
Presences = TypedDict("Presences", {"partial": NotRequired[bool], "stale": NotRequired[bool], "users": "list[Presence]"})
Preview = TypedDict("Preview", {"joined": bool, "kind": "RoomKind", "members": int, "picture": str, "picture_path": NotRequired[str], "room": str, "secret": NotRequired[bool], "title": str, "topic": str})
Privacy = TypedDict("Privacy", {"findable": bool, "private_reading": bool})
Profile = TypedDict("Profile", {"bot": NotRequired[bool], "created_ms": int, "custom": NotRequired["Custom"], "deleted": NotRequired[bool], "display_name": str, "may": NotRequired["list[Permission]"], "may_erase": NotRequired[bool], "may_not": NotRequired["list[Permission]"], "must_change_password": NotRequired[bool], "owner": NotRequired[str], "picture": NotRequired[str], "subject": NotRequired[str], "user": str, "without_password": NotRequired[bool]})
QuietHoursAsked = TypedDict("QuietHoursAsked", {"from": NotRequired[str], "time_zone": NotRequired[str], "to": NotRequired[str]})
QuietTimes = TypedDict("QuietTimes", {"from": str, "time_zone": str, "to": str})
QuotedMessage = TypedDict("QuotedMessage", {"at_ms": int, "seq": int, "text": str, "user": str})
Reaction = TypedDict("Reaction", {"at_ms": int, "emoji": str, "user": str})
ReactionCount = TypedDict("ReactionCount", {"count": int, "emoji": str, "mine": NotRequired[bool]})
Reactions = TypedDict("Reactions", {"next": str | None, "reactions": "list[Reaction]"})
ReadMark = TypedDict("ReadMark", {"last_seq": NotRequired[int], "mentions": int, "read_seq": int, "read_version": NotRequired[int], "room_read_seq": NotRequired[int], "threads": NotRequired["list[ThreadReadMark]"], "unread": int, "unread_in_threads": NotRequired[int]})
Receipt = TypedDict("Receipt", {"read_seq": int, "received_seq": int, "since": NotRequired[int], "user": str})
Receipts = TypedDict("Receipts", {"receipts": "list[Receipt]"})
ReceivedMark = TypedDict("ReceivedMark", {"received_seq": int})
RecoveryCodes = TypedDict("RecoveryCodes", {"recovery_codes": list[str]})
RenewedPassword = TypedDict("RenewedPassword", {"password": str})
Report = TypedDict("Report", {"at_ms": int, "by": str, "context": "list[QuotedMessage]", "note": str, "reason": "ReportReason", "report": str, "room": NotRequired[str], "room_title": NotRequired[str], "seq": NotRequired[int], "state": "ReportState", "steps": "list[ReportStep]", "unverified": NotRequired[bool], "user": str})
ReportPost = TypedDict("ReportPost", {"data": "ReportPostData", "type": Literal['report.created']})
ReportPostData = TypedDict("ReportPostData", {"report": "Report", "room_custom": NotRequired["Custom"], "room_key": NotRequired[str], "subjects": dict[str, str], "webhook": str})
ReportStep = TypedDict("ReportStep", {"at_ms": int, "by": str, "note": str, "state": "ReportState"})
Reported = TypedDict("Reported", {"report": str})
Reports = TypedDict("Reports", {"next": NotRequired[str], "reports": "list[Report]"})
RetentionChange = TypedDict("RetentionChange", {"days": NotRequired[int], "messages": NotRequired[int]})
Rights = TypedDict("Rights", {"delete_others": "Role", "describe": "Role", "invite": "Role", "mention_room": "Role", "pin": "Role", "send": "Role"})
RightsChange = TypedDict("RightsChange", {"delete_others": NotRequired["Role"], "describe": NotRequired["Role"], "invite": NotRequired["Role"], "mention_room": NotRequired["Role"], "pin": NotRequired["Role"], "send": NotRequired["Role"]})
Room = TypedDict("Room", {"archived": bool, "created_ms": int, "custom": NotRequired["Custom"], "default_title": NotRequired[str], "features": "Features", "frozen": NotRequired[bool], "key": NotRequired[str], "kind": "RoomKind", "last": "Event | None", "last_in_room": NotRequired["Event"], "last_seq": int, "members": int, "my": "My | None", "own_retention": NotRequired["KeptMessages"], "peer": NotRequired["Profile"], "picture": str, "picture_path": NotRequired[str], "places_max": int, "retention": NotRequired["KeptMessages"], "rights": "Rights", "room": str, "secret": NotRequired[bool], "signals": NotRequired[list[str]], "slow_mode_s": int, "stale": NotRequired[bool], "title": str, "topic": str})
RoomCommands = TypedDict("RoomCommands", {"commands": "list[OfferedCommand]", "more": NotRequired[bool]})
RoomEventsPost = TypedDict("RoomEventsPost", {"data": "RoomEventsPostData", "type": Literal['room.events']})
RoomEventsPostData = TypedDict("RoomEventsPostData", {"events": "list[Event]", "room": str, "room_custom": NotRequired["Custom"], "room_key": NotRequired[str], "webhook": str})
RoomListener = TypedDict("RoomListener", {"by": str, "name": str})
RoomListeners = TypedDict("RoomListeners", {"listeners": "list[RoomListener]"})
RoomNotifyChoice = TypedDict("RoomNotifyChoice", {"notify": NotRequired["RoomNotify"], "quiet_until_ms": NotRequired[int], "room": str})
RoomSection = TypedDict("RoomSection", {"folded": bool, "id": str, "name": str, "rooms": list[str]})
RoomUnreadPost = TypedDict("RoomUnreadPost", {"data": "RoomUnreadPostData", "type": Literal['room.unread']})
RoomUnreadPostData = TypedDict("RoomUnreadPostData", {"messages": "list[Event]", "room": str, "room_custom": NotRequired["Custom"], "room_key": NotRequired[str], "users": "list[UnreadUser]", "webhook": str})
Rooms = TypedDict("Rooms", {"next": str | None, "partial": NotRequired[bool], "rooms": "list[Room]", "stale": NotRequired[bool]})
SavedMessage = TypedDict("SavedMessage", {"at_ms": int, "message": NotRequired["Event"], "room": str, "seq": int})
SavedMessages = TypedDict("SavedMessages", {"next": str | None, "partial": NotRequired[bool], "saved": "list[SavedMessage]", "stale": NotRequired[bool]})
SecondFactor = TypedDict("SecondFactor", {"available": bool, "enabled": bool, "recovery_codes_left": int, "required": bool})
SecretRoomState = TypedDict("SecretRoomState", {"commit_needed": bool, "commit_seq": int, "devices": dict[str, list[str]], "first_seq": int, "last_seq": int, "pending": list[str], "roster": dict[str, list[str]]})
Sections = TypedDict("Sections", {"sections": "list[RoomSection]", "version": int})
Sent = TypedDict("Sent", {"at_ms": int, "dup": bool, "seq": int})
ServerKeyInfo = TypedDict("ServerKeyInfo", {"created_ms": int, "id": str, "name": str, "scopes": "list[KeyScope]", "seen_ms": int})
ServerKeys = TypedDict("ServerKeys", {"keys": "list[ServerKeyInfo]"})
SessionInfo = TypedDict("SessionInfo", {"created_ms": int, "current": bool, "device": str, "expired": NotRequired[bool], "online": bool, "secret_key": NotRequired[str], "seen_ms": int, "session": str, "used_ms": int})
SessionResult = TypedDict("SessionResult", {"result": "DeviceResult", "session": str})
Sessions = TypedDict("Sessions", {"sessions": "list[SessionInfo]"})
SettingChange = TypedDict("SettingChange", {"at_ms": int, "by": str, "from": int, "name": str, "to": int})
SharedRoom = TypedDict("SharedRoom", {"archived": NotRequired[bool], "created_ms": int, "invited": int, "kind": "RoomKind", "last_event_ms": int, "members": int, "owner": NotRequired[str], "room": str, "secret": NotRequired[bool], "seq": int, "title": str})
SharedRoomMember = TypedDict("SharedRoomMember", {"role": "Role", "state": "MemberState", "user": str})
SignUpInvitation = TypedDict("SignUpInvitation", {"by": str, "code": str, "created_ms": int, "link": str, "until_ms": int, "uses": int, "uses_max": int | None})
SignUpInvitations = TypedDict("SignUpInvitations", {"invitations": "list[SignUpInvitation]"})
SignUpPolicyInfo = TypedDict("SignUpPolicyInfo", {"empty": NotRequired[bool], "first_look": NotRequired[bool], "layout": NotRequired["PageLayout"], "mail": NotRequired[bool], "makes_admin": NotRequired[bool], "needs_admin": NotRequired[bool], "provider": NotRequired["LoginProvider"], "sign_up": "SignUpBy", "team_logo": NotRequired[str], "team_name": NotRequired[str]})
Staff = TypedDict("Staff", {"staff": "list[StaffMember]"})
StaffMember = TypedDict("StaffMember", {"by": NotRequired[str], "role": "StaffRole", "user": str})
Status = TypedDict("Status", {"emoji": NotRequired[str], "expires_ms": NotRequired[int], "text": NotRequired[str]})
StatusAsked = TypedDict("StatusAsked", {"emoji": NotRequired[str], "expires_ms": NotRequired[int], "for_ms": NotRequired[int], "text": NotRequired[str]})
StreamTicket = TypedDict("StreamTicket", {"ticket": str, "valid_ms": int})
Suspension = TypedDict("Suspension", {"at_ms": int, "by": str, "reason": str, "until_ms": int, "user": str})
Suspensions = TypedDict("Suspensions", {"next": NotRequired[str], "suspensions": "list[Suspension]"})
TestedDevices = TypedDict("TestedDevices", {"devices": "list[NotifiedDevice]"})
ThreadMark = TypedDict("ThreadMark", {"count": int, "deleted": NotRequired[int], "last_seq": int})
ThreadReadMark = TypedDict("ThreadReadMark", {"mentions": int, "read_seq": int, "thread": int, "unread": int})
Tunable = TypedDict("Tunable", {"default": int, "max": int, "min": int, "name": str, "value": int, "what": str})
TunedSettings = TypedDict("TunedSettings", {"changes": "list[SettingChange]", "configured": "ConfiguredSettings", "tunables": "list[Tunable]"})
Unread = TypedDict("Unread", {"mentions": int, "partial": NotRequired[bool], "read_version": NotRequired[int], "rooms": int, "stale": NotRequired[bool], "threads": NotRequired[int], "unread": int, "unread_in_threads": NotRequired[int]})
UnreadUser = TypedDict("UnreadUser", {"seq": int, "subject": NotRequired[str], "user": str})
UploadedFile = TypedDict("UploadedFile", {"bytes": int, "duration_ms": NotRequired[int], "file": str, "height": NotRequired[int], "may_have_location": NotRequired[bool], "mime": str, "name": str, "type": "SentAs", "width": NotRequired[int]})
Version = TypedDict("Version", {"at_ms": int, "content": NotRequired["Content"], "text": str})
WebPageCard = TypedDict("WebPageCard", {"picture": NotRequired[str], "site": str, "text": str, "title": str, "url": str})
WebPreview = TypedDict("WebPreview", {"preview": NotRequired["WebPageCard"]})
WebhookAuthor = TypedDict("WebhookAuthor", {"name": str, "webhook": str})
WebhookInfo = TypedDict("WebhookInfo", {"address": NotRequired[str], "bot": NotRequired[str], "by": str, "created_ms": int, "name": str, "since_ms": NotRequired[int], "state": NotRequired["WebhookState"], "webhook": str, "why": NotRequired[str]})
Webhooks = TypedDict("Webhooks", {"webhooks": "list[WebhookInfo]"})

ContactState: TypeAlias = Literal['none', 'asked', 'asking', 'contact']
StaffRole: TypeAlias = Literal['moderator', 'admin', 'none']
RoomKind: TypeAlias = Literal['direct', 'group', 'open']
Empty: TypeAlias = dict[str, Any]
Custom: TypeAlias = dict[str, Any]
ButtonStyle: TypeAlias = Literal['primary', 'danger']
Content: TypeAlias = ContentImage | ContentVoice | ContentFile | ContentSystem | ContentOpaque | ContentPoll
LiveState: TypeAlias = Literal['writing', 'finished', 'stopped', 'abandoned', 'failed']
Role: TypeAlias = Literal['owner', 'admin', 'moderator', 'member']
Event: TypeAlias = EventMessage | EventEdited | EventDeleted | EventReacted | EventPinned | EventVoted | EventPollEnded | EventPressed | EventCommit | EventDevices | EventSecretChange | EventCreated | EventJoined | EventLeft | EventInvited | EventKicked | EventRole | EventNamed | EventWatchLinkRevoked | EventChanged | EventBanned | EventUnbanned | EventMuted | EventUnmuted | EventArchived | EventUnarchived | EventRoomDeleted | EventListening | EventExpired
RoomNotify: TypeAlias = Literal['all', 'mentions', 'nothing']
MemberState: TypeAlias = Literal['joined', 'invited']
Permission: TypeAlias = Literal['find_people', 'find_rooms', 'create_rooms', 'rename', 'leave_rooms', 'create_bots', 'delete_account', 'set_picture', 'set_status', 'edit_messages', 'delete_messages', 'upload_files']
AuditActor: TypeAlias = Literal['staff', 'keys']
ReportState: TypeAlias = Literal['open', 'taken', 'resolved', 'dismissed']
RoomDeed: TypeAlias = Literal['kicked', 'role', 'banned', 'unbanned', 'muted', 'unmuted', 'archived', 'unarchived', 'deleted', 'message_deleted', 'configured', 'link_revoked', 'webhook_added', 'webhook_removed', 'default_set', 'default_unset', 'sign_up_link_made']
KeyDeed: TypeAlias = Literal['user_set', 'room_made', 'room_set', 'member_added', 'role_set', 'member_removed', 'sent', 'finished', 'webhook_set', 'webhook_deleted', 'message_changed', 'message_deleted', 'room_deleted', 'member_banned', 'member_unbanned', 'member_muted', 'member_unmuted', 'room_archived', 'room_unarchived', 'token_made', 'token_revoked', 'user_suspended', 'user_restored', 'user_deleted']
AuditEntry: TypeAlias = AuditEntryAppointed | AuditEntryReport | AuditEntryRoom | AuditEntryInvited | AuditEntryAccountDeleted | AuditEntryInvitationRevoked | AuditEntrySuspended | AuditEntryRestored | AuditEntrySecondFactorRemoved | AuditEntrySessionEnded | AuditEntryReadmitted | AuditEntryPasswordRenewed | AuditEntryResetLinkMade | AuditEntryCommunitySet | AuditEntryKeyMade | AuditEntryKeyRevoked | AuditEntryServer
Scope: TypeAlias = Literal['read', 'send', 'rooms']
PasswordWeakness: TypeAlias = Literal['short', 'common', 'name']
DefaultRoomPause: TypeAlias = Literal['full', 'archived', 'lapsed']
ChangeOfAccount: TypeAlias = Literal['password_changed', 'password_reset', 'password_given', 'reset_link_made', 'mail_set', 'mail_confirmed', 'mail_removed', 'factor_added', 'factor_removed', 'recovery_codes_renewed', 'wrong_codes', 'wrong_passwords', 'session_ended', 'role_changed', 'suspended', 'restored', 'bot_token_made', 'bot_deleted', 'deleted', 'bot_token_revoked']
NotificationReason: TypeAlias = Literal['message', 'reaction', 'thread', 'everybody', 'reply', 'mention', 'direct', 'invitation', 'contact_request', 'report', 'login', 'account']
ReadScope: TypeAlias = Literal['all', 'room']
State: TypeAlias = Literal['online', 'idle', 'offline']
ReportReason: TypeAlias = Literal['spam', 'harassment', 'hate', 'violence', 'sexual', 'other']
WebhookState: TypeAlias = Literal['working', 'failing', 'off']
DeviceType: TypeAlias = Literal['page', 'web', 'fcm', 'apns', 'webhook']
AccountNotify: TypeAlias = Literal['default', 'all', 'groups', 'mentions', 'nothing']
Shows: TypeAlias = Literal['all', 'sender', 'nothing']
DirectoryOrder: TypeAlias = Literal['title', 'largest', 'busiest']
PageLayout: TypeAlias = Literal['bubbles', 'flat']
SecondFactorPolicy: TypeAlias = Literal['optional', 'staff', 'everybody']
SignUpBy: TypeAlias = Literal['open', 'invited', 'closed']
Language: TypeAlias = Literal['en', 'ko']
SavedContent: TypeAlias = Literal['messages', 'references']
HasContent: TypeAlias = Literal['image', 'file', 'link']
KeyScope: TypeAlias = Literal['users', 'rooms', 'send', 'webhook', 'read', 'write', 'moderate', 'accounts', 'bots']
DeviceResult: TypeAlias = Literal['delivered', 'shown', 'token_refused', 'service_down', 'settings_refused', 'request_refused', 'waiting', 'no_push_service', 'session_expired', 'address_taken']
NotificationOutcome: TypeAlias = Literal['sent', 'not_delivered', 'retrying', 'given_up', 'sending', 'looking', 'delayed', 'merged', 'read_before', 'no_device', 'paused', 'quiet_hours', 'room_silenced', 'room_setting', 'account_setting', 'blocked', 'inbox_only']
StateAsked: TypeAlias = Literal['online', 'idle', 'invisible', 'visible']
Resume: TypeAlias = Literal['ok', 'limited', 'reset']
SentAs: TypeAlias = Literal['image', 'voice', 'file']

REPEATABLE = frozenset({"account", "accounts", "all_rooms", "append", "archive", "ask_to_stop", "audit", "bans", "blocks", "bot_tokens", "bots", "check_password", "commands", "commit", "contacts", "default_rooms", "delete", "delete_my_webhook", "edits", "end_poll", "file_addresses", "find_users", "finish", "first_admin", "focus", "follow_thread", "forward", "history", "inbox", "inspect_room", "invitations", "link_card", "links", "listeners", "live_text", "mail", "mark_read", "mark_received", "mark_unread", "me", "members", "mentions", "my_webhook", "nodes", "notification_settings", "notification_shown", "open_rooms", "people", "pin", "pins", "poll_votes", "presence", "press", "preview_link", "privacy", "profile", "publish_key_packages", "react", "reactions", "read_inbox", "receipts", "reports", "reset_nickname", "restore", "room", "rooms", "save_message", "saved_messages", "search", "second_factor", "secret_commit", "secret_device", "secret_room", "secret_send", "sections", "send", "server_add_member", "server_delete_user", "server_keys", "server_notifications", "server_remove_member", "server_rooms", "server_send", "server_set_room", "server_user", "sessions", "set_commands", "set_my_webhook", "set_nickname", "set_sections", "sign_up_invitations", "sign_up_policy", "staff", "stream_ticket", "suspensions", "thread", "threads", "tunables", "unarchive", "unfollow_thread", "unread", "unsave_message", "vote", "web_preview", "webhooks"})
"""The operations that are safe to retry."""
REPEATABLE_WITH = {"create_bot_token": "secret", "edit": "cid", "server_room": "key"}
"""These are safe to retry if the request has that field."""


class Calls(ABC):
    """The operations. Fields of the path are positional, and a field that is None is left out."""

    @abstractmethod
    async def _call(self, operation: str, method: str, path: str, arguments: dict[str, Any]) -> Any: ...

    async def accept_contact(self, user: str) -> Contact:
        """Accepts a contact request."""
        return await self._call("accept_contact", "POST", "/v1/me/contacts/{user}/accept", locals())

    async def account(self, user: str) -> AccountWithSessions:
        """Returns an account with its sessions."""
        return await self._call("account", "GET", "/v1/accounts/{user}", locals())

    async def accounts(self, *, limit: int | None = None, next: str | None = None, search: str | None = None) -> Accounts:
        """Lists the accounts of the cluster, ordered by user id, or by name with `search`."""
        return await self._call("accounts", "GET", "/v1/accounts", locals())

    async def all_rooms(self, *, limit: int | None = None, next: str | None = None, search: str | None = None) -> AllRooms:
        """Lists all groups and open rooms of the cluster, newest first."""
        return await self._call("all_rooms", "GET", "/v1/all-rooms", locals())

    async def append(self, room: str, seq: int, *, offset: int, text: str) -> Appended:
        """Adds a part to a live message."""
        return await self._call("append", "POST", "/v1/rooms/{room}/messages/{seq}/parts", locals())

    async def appoint(self, user: str, *, role: StaffRole) -> Empty:
        """Gives a user a staff role. The role `none` dismisses the user from the staff."""
        return await self._call("appoint", "POST", "/v1/staff/{user}", locals())

    async def archive(self, room: str) -> Room:
        """Archives a room, which makes it read-only."""
        return await self._call("archive", "POST", "/v1/rooms/{room}/archive", locals())

    async def archive_any_room(self, room: str) -> Empty:
        """Archives any group or open room. The room's admins can unarchive it."""
        return await self._call("archive_any_room", "POST", "/v1/all-rooms/{room}/archive", locals())

    async def ask_to_stop(self, room: str, seq: int) -> Empty:
        """Asks the sender of a live message to stop writing."""
        return await self._call("ask_to_stop", "POST", "/v1/rooms/{room}/messages/{seq}/stop", locals())

    async def audit(self, *, by: AuditActor | None = None, limit: int | None = None, next: str | None = None, user: str | None = None) -> Audit:
        """Returns a page of the audit log, newest first."""
        return await self._call("audit", "GET", "/v1/audit", locals())

    async def ban(self, room: str, *, user: str, delete_messages_ms: int | None = None, for_ms: int | None = None, reason: str | None = None) -> BanOutcome:
        """Bans a user from a room, whether or not the user is a member."""
        return await self._call("ban", "POST", "/v1/rooms/{room}/bans", locals())

    async def bans(self, room: str, *, limit: int | None = None, next: str | None = None) -> Bans:
        """Lists the users who are banned from a room."""
        return await self._call("bans", "GET", "/v1/rooms/{room}/bans", locals())

    async def begin_second_factor(self, *, password: str) -> AuthenticatorSetup:
        """Creates a key for an authenticator app (RFC 6238: SHA-1, six digits, 30 s)."""
        return await self._call("begin_second_factor", "POST", "/v1/me/second-factor", locals())

    async def block(self, user: str) -> Empty:
        """Blocks a user."""
        return await self._call("block", "POST", "/v1/me/blocks/{user}", locals())

    async def blocks(self, *, limit: int | None = None, next: str | None = None) -> Blocks:
        """Lists the users whom the caller has blocked, ordered by user id."""
        return await self._call("blocks", "GET", "/v1/me/blocks", locals())

    async def bot_tokens(self, bot: str) -> BotTokens:
        """Lists the tokens of one of the caller's bots, without their secrets."""
        return await self._call("bot_tokens", "GET", "/v1/me/bots/{bot}/tokens", locals())

    async def bots(self) -> Bots:
        """Lists the caller's bots, oldest first."""
        return await self._call("bots", "GET", "/v1/me/bots", locals())

    async def change_password(self, *, new_password: str, old_password: str) -> Empty:
        """Changes the caller's password and ends all other sessions."""
        return await self._call("change_password", "POST", "/v1/me/password", locals())

    async def check_password(self, *, password: str, display_name: str | None = None, user: str | None = None) -> CheckedPassword:
        """Says whether a password is too weak to be chosen."""
        return await self._call("check_password", "POST", "/v1/passwords/check", locals())

    async def check_reset_link(self, *, link: str) -> CheckedResetLink:
        """Checks a reset link without using it."""
        return await self._call("check_reset_link", "POST", "/v1/reset-links/check", locals())

    async def claim_key_packages(self, room: str, *, devices: dict[str, list[str]], previous: int) -> ClaimedKeyPackages:
        """Hands out a key package of each of these devices, for the caller's next commit."""
        return await self._call("claim_key_packages", "POST", "/v1/rooms/{room}/key-packages", locals())

    async def commands(self, room: str) -> RoomCommands:
        """Lists the commands of the bots in a room."""
        return await self._call("commands", "GET", "/v1/rooms/{room}/commands", locals())

    async def commit(self, room: str, *, previous: int, roster: dict[str, list[str]], cid: str | None = None, commit: str | None = None, group: str | None = None, welcome: str | None = None) -> Sent:
        """Logs a commit of a secret room's group, or starts a new group."""
        return await self._call("commit", "POST", "/v1/rooms/{room}/commits", locals())

    async def confirm_mail(self, *, link: str) -> Empty:
        """Confirms a mail address with the link that was sent to it."""
        return await self._call("confirm_mail", "POST", "/v1/mail/confirm", locals())

    async def confirm_second_factor(self, *, code: str) -> RecoveryCodes:
        """Turns the second factor on, ends all other sessions, and returns ten recovery codes."""
        return await self._call("confirm_second_factor", "POST", "/v1/me/second-factor/confirm", locals())

    async def contacts(self, *, limit: int | None = None, next: str | None = None) -> Contacts:
        """Lists the caller's contacts and pending contact requests, ordered by user id."""
        return await self._call("contacts", "GET", "/v1/me/contacts", locals())

    async def create_bot(self, *, bot: str, display_name: str | None = None) -> Profile:
        """Creates a bot that belongs to the caller. With a server key it belongs to the product, which can have 100."""
        return await self._call("create_bot", "POST", "/v1/me/bots", locals())

    async def create_bot_token(self, bot: str, *, scopes: list[Scope], name: str | None = None, secret: str | None = None) -> CreatedBotToken:
        """Creates a token for one of the caller's bots."""
        return await self._call("create_bot_token", "POST", "/v1/me/bots/{bot}/tokens", locals())

    async def create_link(self, room: str, *, for_ms: int | None = None, sign_up: bool | None = None, uses_max: int | None = None) -> LinkInfo:
        """Creates an invitation link to a room."""
        return await self._call("create_link", "POST", "/v1/rooms/{room}/links", locals())

    async def create_reset_link(self, *, user: str | None = None) -> NewResetLink:
        """Creates a link with which a user chooses a new password, without the old one."""
        return await self._call("create_reset_link", "POST", "/v1/reset-links", locals())

    async def create_room(self, *, kind: RoomKind, members: list[str] | None = None, secret: bool | None = None, title: str | None = None, topic: str | None = None, with_: str | None = None) -> Room:
        """Creates a room, or returns the existing direct room of two users."""
        return await self._call("create_room", "POST", "/v1/rooms", locals())

    async def create_watch_link(self, room: str, *, files: bool | None = None, for_ms: int | None = None, signals: bool | None = None) -> LinkInfo:
        """Creates a link that lets people watch an open room without an account."""
        return await self._call("create_watch_link", "POST", "/v1/rooms/{room}/watch-links", locals())

    async def create_webhook(self, room: str, *, name: str, address: str | None = None, bot: str | None = None) -> NewWebhook:
        """Creates a webhook for a room."""
        return await self._call("create_webhook", "POST", "/v1/rooms/{room}/webhooks", locals())

    async def decline(self, room: str) -> Empty:
        """Declines an invitation. Unlike `leave`, it never removes a member who has joined."""
        return await self._call("decline", "POST", "/v1/rooms/{room}/decline", locals())

    async def decline_contact(self, user: str) -> Contact:
        """Declines a contact request."""
        return await self._call("decline_contact", "POST", "/v1/me/contacts/{user}/decline", locals())

    async def default_rooms(self) -> DefaultRooms:
        """Lists the default rooms, which every user joins automatically."""
        return await self._call("default_rooms", "GET", "/v1/default-rooms", locals())

    async def delete(self, room: str, seq: int) -> Sent:
        """Deletes a message for everybody."""
        return await self._call("delete", "DELETE", "/v1/rooms/{room}/messages/{seq}", locals())

    async def delete_account(self, *, messages: bool | None = None, password: str | None = None) -> Empty:
        """Deletes the caller's account permanently."""
        return await self._call("delete_account", "POST", "/v1/me/delete", locals())

    async def delete_any_room(self, room: str) -> Empty:
        """Deletes any group or open room."""
        return await self._call("delete_any_room", "DELETE", "/v1/all-rooms/{room}", locals())

    async def delete_bot(self, bot: str) -> Empty:
        """Deletes one of the caller's bots. Its messages stay."""
        return await self._call("delete_bot", "DELETE", "/v1/me/bots/{bot}", locals())

    async def delete_my_webhook(self) -> Empty:
        """Deletes the account-wide webhook of the calling bot or of the product."""
        return await self._call("delete_my_webhook", "DELETE", "/v1/me/webhook", locals())

    async def delete_reported(self, report: str) -> Empty:
        """Deletes the message that a report is about, and resolves the reports about it."""
        return await self._call("delete_reported", "DELETE", "/v1/reports/{report}/message", locals())

    async def delete_room(self, room: str) -> Empty:
        """Deletes a room for everybody."""
        return await self._call("delete_room", "DELETE", "/v1/rooms/{room}", locals())

    async def delete_webhook(self, room: str, webhook: str) -> Empty:
        """Deletes a webhook of a room."""
        return await self._call("delete_webhook", "DELETE", "/v1/rooms/{room}/webhooks/{webhook}", locals())

    async def edit(self, room: str, seq: int, *, buttons: list[Button] | None = None, cid: str | None = None, custom: Custom | None = None, data: str | None = None, mentions: Mentions | None = None, text: str | None = None) -> Sent:
        """Edits one of the caller's messages."""
        return await self._call("edit", "PATCH", "/v1/rooms/{room}/messages/{seq}", locals())

    async def edits(self, room: str, seq: int) -> Edits:
        """Lists the earlier versions of an edited message, oldest first."""
        return await self._call("edits", "GET", "/v1/rooms/{room}/messages/{seq}/edits", locals())

    async def end_poll(self, room: str, seq: int) -> Sent:
        """Ends a poll."""
        return await self._call("end_poll", "POST", "/v1/rooms/{room}/messages/{seq}/end-poll", locals())

    async def end_second_factor(self, *, code: str, password: str) -> Empty:
        """Turns the caller's second factor off."""
        return await self._call("end_second_factor", "POST", "/v1/me/second-factor/end", locals())

    async def end_session(self, user: str, session: str) -> Empty:
        """Ends one session of another user, which logs that device out."""
        return await self._call("end_session", "DELETE", "/v1/accounts/{user}/sessions/{session}", locals())

    async def file_addresses(self, room: str, *, files: list[str]) -> FileAddresses:
        """Returns signed paths at which a browser can load a room's files without a token."""
        return await self._call("file_addresses", "POST", "/v1/rooms/{room}/file-addresses", locals())

    async def find_users(self, *, prefix: str, limit: int | None = None, next: str | None = None) -> People:
        """Finds users by the beginning of their id, or of a word of their display name."""
        return await self._call("find_users", "GET", "/v1/users", locals())

    async def finish(self, room: str, seq: int, *, offset: int, buttons: list[Button] | None = None, custom: Custom | None = None, failed: bool | None = None, text: str | None = None) -> Sent:
        """Adds the last part to a live message, and stores its whole text durably."""
        return await self._call("finish", "POST", "/v1/rooms/{room}/messages/{seq}/finish", locals())

    async def first_admin(self) -> FirstAdmin:
        """While the cluster has no admin, returns the command that an operator runs to make the caller one."""
        return await self._call("first_admin", "GET", "/v1/first-admin", locals())

    async def focus(self, *, room: str | None = None) -> Empty:
        """Reports which room the user is looking at on this device."""
        return await self._call("focus", "POST", "/v1/me/focus", locals())

    async def follow_thread(self, room: str, seq: int) -> ReadMark:
        """Follows the thread under a message, so that its replies notify the caller."""
        return await self._call("follow_thread", "POST", "/v1/rooms/{room}/messages/{seq}/follow", locals())

    async def forward(self, room: str, *, from_room: str, from_seq: int, after: str | None = None, cid: str | None = None) -> Sent:
        """Forwards a text or media message from a room that the caller has joined."""
        return await self._call("forward", "POST", "/v1/rooms/{room}/forwards", locals())

    async def history(self, room: str, *, after: int | None = None, around: int | None = None, before: int | None = None, cached: bool | None = None, from_ms: int | None = None, limit: int | None = None, skip_members: bool | None = None) -> Page:
        """Returns a page of a room's events, oldest first."""
        return await self._call("history", "GET", "/v1/rooms/{room}/messages", locals())

    async def inbox(self, *, account: bool | None = None, limit: int | None = None, logins: bool | None = None, next: str | None = None) -> Inbox:
        """Lists the entries of the caller's inbox, newest first."""
        return await self._call("inbox", "GET", "/v1/me/inbox", locals())

    async def inspect_room(self, room: str, *, limit: int | None = None, next: str | None = None) -> InspectedRoom:
        """Returns a group or open room with a page of its members, ordered by user id."""
        return await self._call("inspect_room", "GET", "/v1/all-rooms/{room}", locals())

    async def invitations(self) -> Invitations:
        """Lists the caller's pending invitations to rooms, newest first."""
        return await self._call("invitations", "GET", "/v1/me/invitations", locals())

    async def invite(self, room: str, *, user: str) -> Empty:
        """Invites a user to a room."""
        return await self._call("invite", "POST", "/v1/rooms/{room}/invite", locals())

    async def invite_to_sign_up(self, *, for_ms: int | None = None, uses_max: int | None = None) -> SignUpInvitation:
        """Creates a sign-up invitation."""
        return await self._call("invite_to_sign_up", "POST", "/v1/sign-up/invitations", locals())

    async def join(self, room: str) -> Room:
        """Joins an open room, or accepts an invitation."""
        return await self._call("join", "POST", "/v1/rooms/{room}/join", locals())

    async def join_link(self, code: str) -> Room:
        """Joins a room with an invitation link."""
        return await self._call("join_link", "POST", "/v1/links/{code}/join", locals())

    async def kick(self, room: str, *, user: str) -> Empty:
        """Removes a member from a room, together with that member's bots."""
        return await self._call("kick", "POST", "/v1/rooms/{room}/kick", locals())

    async def leave(self, room: str) -> Empty:
        """Leaves a room, or declines an invitation."""
        return await self._call("leave", "POST", "/v1/rooms/{room}/leave", locals())

    async def limit_session(self, *, for_ms: int) -> Empty:
        """Lets the caller's session expire after a time, as on a shared computer."""
        return await self._call("limit_session", "POST", "/v1/me/session-limit", locals())

    async def link_card(self, code: str) -> LinkCard:
        """Returns what an invitation link shows to somebody without an account."""
        return await self._call("link_card", "GET", "/v1/links/{code}/card", locals())

    async def links(self, room: str) -> Links:
        """Lists the valid invitation links of a room."""
        return await self._call("links", "GET", "/v1/rooms/{room}/links", locals())

    async def listeners(self, room: str) -> RoomListeners:
        """Lists the webhooks that receive a room's events."""
        return await self._call("listeners", "GET", "/v1/rooms/{room}/listeners", locals())

    async def live_text(self, room: str, seq: int) -> LiveText:
        """Returns the text that a live message has so far."""
        return await self._call("live_text", "GET", "/v1/rooms/{room}/messages/{seq}/live", locals())

    async def login(self, *, password: str, user: str, code: str | None = None, device: str | None = None, device_key: str | None = None) -> LoggedIn:
        """Logs in, which creates a session with its own token."""
        return await self._call("login", "POST", "/v1/login", locals())

    async def logout(self) -> Empty:
        """Ends the caller's session."""
        return await self._call("logout", "POST", "/v1/logout", locals())

    async def mail(self) -> MyMail:
        """Returns the caller's mail address. Nobody else can see it."""
        return await self._call("mail", "GET", "/v1/me/mail", locals())

    async def mark_read(self, room: str, *, seq: int, scope: ReadScope | None = None, thread: int | None = None) -> ReadMark:
        """Marks a room or a thread as read up to a message. The read marker only moves forwards."""
        return await self._call("mark_read", "POST", "/v1/rooms/{room}/read", locals())

    async def mark_received(self, room: str, *, seq: int) -> ReceivedMark:
        """Reports that a room's messages have reached one of the caller's devices. The marker only moves forwards."""
        return await self._call("mark_received", "POST", "/v1/rooms/{room}/received", locals())

    async def mark_unread(self, room: str, *, seq: int) -> ReadMark:
        """Marks a message, and the messages after it, as unread for the caller."""
        return await self._call("mark_unread", "POST", "/v1/rooms/{room}/unread", locals())

    async def me(self) -> Profile:
        """Returns the caller's profile."""
        return await self._call("me", "GET", "/v1/me", locals())

    async def members(self, room: str, *, limit: int | None = None, next: str | None = None, search: str | None = None) -> Members:
        """Lists the members of a room, ordered by user id."""
        return await self._call("members", "GET", "/v1/rooms/{room}/members", locals())

    async def mentions(self, *, limit: int | None = None, next: str | None = None) -> MentionList:
        """Lists the messages that mention the caller in all joined rooms, newest first."""
        return await self._call("mentions", "GET", "/v1/me/mentions", locals())

    async def move_report(self, report: str, *, state: ReportState, note: str | None = None) -> Report:
        """Changes the state of a report."""
        return await self._call("move_report", "PATCH", "/v1/reports/{report}", locals())

    async def mute(self, room: str, *, user: str, for_ms: int | None = None) -> Empty:
        """Mutes a member, who can then read, delete and moderate, but not send, pin, invite or change the room."""
        return await self._call("mute", "POST", "/v1/rooms/{room}/mutes", locals())

    async def my_webhook(self) -> MyWebhook:
        """Returns the account-wide webhook of the calling bot or of the product."""
        return await self._call("my_webhook", "GET", "/v1/me/webhook", locals())

    async def nodes(self) -> Nodes:
        """Returns the nodes that the caller can connect to, and the limits for clients."""
        return await self._call("nodes", "GET", "/v1/connect", locals())

    async def notification_settings(self) -> NotificationSettings:
        """Returns the caller's notification settings."""
        return await self._call("notification_settings", "GET", "/v1/me/notifications", locals())

    async def notification_shown(self, *, id: str) -> Empty:
        """Reports that this device has shown a notification itself, so that its push service does not deliver it again."""
        return await self._call("notification_shown", "POST", "/v1/me/notifications/shown", locals())

    async def open_rooms(self, *, limit: int | None = None, next: str | None = None, order: DirectoryOrder | None = None, search: str | None = None) -> Rooms:
        """Lists the open rooms, which anybody may join."""
        return await self._call("open_rooms", "GET", "/v1/open-rooms", locals())

    async def people(self, *, limit: int | None = None, next: str | None = None) -> People:
        """Lists the people on this server, ordered by display name."""
        return await self._call("people", "GET", "/v1/people", locals())

    async def pin(self, room: str, seq: int, *, on: bool | None = None) -> Sent:
        """Pins or unpins a message."""
        return await self._call("pin", "POST", "/v1/rooms/{room}/messages/{seq}/pin", locals())

    async def pins(self, room: str, *, limit: int | None = None, next: str | None = None) -> Pins:
        """Lists the pinned messages of a room, newest pin first."""
        return await self._call("pins", "GET", "/v1/rooms/{room}/pins", locals())

    async def poll_votes(self, room: str, seq: int, *, limit: int | None = None, next: str | None = None) -> PollVotes:
        """Lists the votes in a poll, with the voters. For a secret poll it returns only the caller's own vote."""
        return await self._call("poll_votes", "GET", "/v1/rooms/{room}/messages/{seq}/votes", locals())

    async def presence(self, *, users: list[str]) -> Presences:
        """Returns the presence of up to 100 users, in the order of the request."""
        return await self._call("presence", "POST", "/v1/presence", locals())

    async def press(self, room: str, seq: int, *, button: str, cid: str | None = None) -> Sent:
        """Presses a button of a message."""
        return await self._call("press", "POST", "/v1/rooms/{room}/messages/{seq}/presses", locals())

    async def preview_link(self, code: str) -> Preview:
        """Returns the room that an invitation link leads to, without joining it."""
        return await self._call("preview_link", "GET", "/v1/links/{code}", locals())

    async def privacy(self) -> Privacy:
        """Returns the caller's privacy settings."""
        return await self._call("privacy", "GET", "/v1/me/privacy", locals())

    async def profile(self, user: str) -> Profile:
        """Returns a user's profile. That of `_server` has the name of the system user, `product.name`."""
        return await self._call("profile", "GET", "/v1/users/{user}", locals())

    async def publish_key_packages(self, *, batch: int, packages: list[str], last_resort: str | None = None, unlinked: bool | None = None) -> OwnSecretDevice:
        """Publishes key packages, with which others add the caller's device to secret rooms."""
        return await self._call("publish_key_packages", "POST", "/v1/me/key-packages", locals())

    async def react(self, room: str, seq: int, *, emoji: str, on: bool | None = None) -> Sent:
        """Adds or removes the caller's reaction to a message."""
        return await self._call("react", "POST", "/v1/rooms/{room}/messages/{seq}/reactions", locals())

    async def reactions(self, room: str, seq: int, *, emoji: str | None = None, limit: int | None = None, next: str | None = None) -> Reactions:
        """Lists the reactions to a message, with the users who reacted."""
        return await self._call("reactions", "GET", "/v1/rooms/{room}/messages/{seq}/reactions", locals())

    async def read_inbox(self, *, tags: list[str] | None = None) -> InboxUnread:
        """Marks entries of the caller's inbox as read. It moves no read marker of a room."""
        return await self._call("read_inbox", "POST", "/v1/me/inbox/read", locals())

    async def readmit(self, user: str) -> Empty:
        """Allows a single sign-on user to get a new account, after an operator has deleted the old one."""
        return await self._call("readmit", "POST", "/v1/accounts/{user}/readmit", locals())

    async def reauthenticate(self, *, password: str, code: str | None = None) -> Empty:
        """Proves again that the caller owns the account, for the operations that need a fresh proof."""
        return await self._call("reauthenticate", "POST", "/v1/me/reauthenticate", locals())

    async def receipts(self, room: str) -> Receipts:
        """Returns how far each member of a room has read and received its messages."""
        return await self._call("receipts", "GET", "/v1/rooms/{room}/receipts", locals())

    async def remove_contact(self, user: str) -> Contact:
        """Removes a contact, or ends a contact request in either direction."""
        return await self._call("remove_contact", "DELETE", "/v1/me/contacts/{user}", locals())

    async def remove_logo(self) -> ConfiguredSettings:
        """Removes the team's logo. `PUT` on the same path uploads one."""
        return await self._call("remove_logo", "DELETE", "/v1/community/logo", locals())

    async def remove_mail(self) -> Empty:
        """Removes the caller's mail address. Links that were sent to it stop working."""
        return await self._call("remove_mail", "DELETE", "/v1/me/mail", locals())

    async def remove_picture(self) -> Profile:
        """Removes the caller's profile picture. `PUT` on the same path uploads one."""
        return await self._call("remove_picture", "DELETE", "/v1/me/picture", locals())

    async def remove_second_factor(self, user: str) -> Empty:
        """Removes the second factor of a user who has lost the app and the recovery codes."""
        return await self._call("remove_second_factor", "DELETE", "/v1/accounts/{user}/second-factor", locals())

    async def renew_password(self, user: str) -> RenewedPassword:
        """Gives another user a generated password, and logs all of that user's devices out."""
        return await self._call("renew_password", "POST", "/v1/accounts/{user}/password", locals())

    async def renew_recovery_codes(self, *, code: str, password: str) -> RecoveryCodes:
        """Replaces all recovery codes of the caller with ten new ones."""
        return await self._call("renew_recovery_codes", "POST", "/v1/me/second-factor/recovery-codes", locals())

    async def report(self, *, reason: ReportReason, note: str | None = None, room: str | None = None, seq: int | None = None, user: str | None = None, words: str | None = None) -> Reported:
        """Reports a message or a user to the staff."""
        return await self._call("report", "POST", "/v1/reports", locals())

    async def reports(self, *, limit: int | None = None, next: str | None = None, state: ReportState | None = None) -> Reports:
        """Lists the reports in one state, oldest first."""
        return await self._call("reports", "GET", "/v1/reports", locals())

    async def request_contact(self, user: str) -> Contact:
        """Sends a contact request to a user."""
        return await self._call("request_contact", "POST", "/v1/me/contacts/{user}", locals())

    async def request_reset(self, *, address: str, language: Language | None = None) -> Empty:
        """Sends a reset link to a mail address, if an account has confirmed it."""
        return await self._call("request_reset", "POST", "/v1/reset-links/request", locals())

    async def reset_nickname(self, room: str, user: str) -> Empty:
        """Removes a member's nickname. Mute the member too, to prevent a new one."""
        return await self._call("reset_nickname", "DELETE", "/v1/rooms/{room}/nicknames/{user}", locals())

    async def reset_password(self, *, link: str, password: str, code: str | None = None, device: str | None = None) -> LoggedIn:
        """Sets a new password with a reset link, ends all sessions, and logs in."""
        return await self._call("reset_password", "POST", "/v1/reset-links/use", locals())

    async def reset_person_key(self) -> Empty:
        """Gives up the account's person key, so that the caller can start over with a new one."""
        return await self._call("reset_person_key", "DELETE", "/v1/me/person-key", locals())

    async def restore(self, user: str) -> Empty:
        """Lifts a user's suspension; a server key only one by a key."""
        return await self._call("restore", "DELETE", "/v1/suspensions/{user}", locals())

    async def resume_webhook(self, room: str, webhook: str) -> Empty:
        """Turns a webhook on again."""
        return await self._call("resume_webhook", "POST", "/v1/rooms/{room}/webhooks/{webhook}/resume", locals())

    async def revoke(self, session: str, *, wipe: bool | None = None) -> Empty:
        """Ends one of the caller's sessions."""
        return await self._call("revoke", "DELETE", "/v1/me/sessions/{session}", locals())

    async def revoke_bot_token(self, bot: str, session: str) -> Empty:
        """Revokes a token of one of the caller's bots."""
        return await self._call("revoke_bot_token", "DELETE", "/v1/me/bots/{bot}/tokens/{session}", locals())

    async def revoke_link(self, room: str, link: str) -> Empty:
        """Revokes an invitation link."""
        return await self._call("revoke_link", "DELETE", "/v1/rooms/{room}/links/{link}", locals())

    async def revoke_server_key(self, id: str) -> Empty:
        """Revokes a server key, and the bot tokens that it has made."""
        return await self._call("revoke_server_key", "DELETE", "/v1/server-keys/{id}", locals())

    async def revoke_sign_up_invitation(self, link: str) -> Empty:
        """Revokes a sign-up invitation."""
        return await self._call("revoke_sign_up_invitation", "DELETE", "/v1/sign-up/invitations/{link}", locals())

    async def room(self, room: str) -> Room:
        """Returns a room."""
        return await self._call("room", "GET", "/v1/rooms/{room}", locals())

    async def rooms(self, *, archived: bool | None = None, limit: int | None = None, next: str | None = None) -> Rooms:
        """Lists the caller's rooms: pinned rooms first, then the others by their newest message."""
        return await self._call("rooms", "GET", "/v1/rooms", locals())

    async def save_message(self, room: str, seq: int) -> MessageSaved:
        """Adds a message to the caller's saved messages."""
        return await self._call("save_message", "POST", "/v1/me/saved/{room}/{seq}", locals())

    async def saved_messages(self, *, limit: int | None = None, next: str | None = None, with_: SavedContent | None = None) -> SavedMessages:
        """Lists the caller's saved messages, most recently saved first."""
        return await self._call("saved_messages", "GET", "/v1/me/saved", locals())

    async def search(self, *, after_ms: int | None = None, before_ms: int | None = None, from_: str | None = None, has: HasContent | None = None, limit: int | None = None, next: str | None = None, other_forms: bool | None = None, room: str | None = None, text: str | None = None) -> FoundMessages:
        """Searches the messages of the rooms that the caller has joined, newest first."""
        return await self._call("search", "GET", "/v1/search", locals())

    async def second_factor(self) -> SecondFactor:
        """Returns whether the caller has a second factor, and whether the server demands one."""
        return await self._call("second_factor", "GET", "/v1/me/second-factor", locals())

    async def secret_commit(self, room: str, seq: int) -> LoggedCommit:
        """Returns a commit, or its welcome if it has added the caller's device."""
        return await self._call("secret_commit", "GET", "/v1/rooms/{room}/commits/{seq}", locals())

    async def secret_device(self) -> OwnSecretDevice:
        """Returns the device of the caller's session, and how many of its key packages are left."""
        return await self._call("secret_device", "GET", "/v1/me/secret-device", locals())

    async def secret_room(self, room: str) -> SecretRoomState:
        """Returns the devices that may be in a secret room's group, and those that are."""
        return await self._call("secret_room", "GET", "/v1/rooms/{room}/secret", locals())

    async def secret_send(self, room: str, *, data: str, cid: str | None = None, file: str | None = None, target: int | None = None) -> Sent:
        """Sends an encrypted message, edit or reaction to a secret room."""
        return await self._call("secret_send", "POST", "/v1/rooms/{room}/secret-messages", locals())

    async def sections(self) -> Sections:
        """Returns the sections into which the caller has sorted the list of rooms."""
        return await self._call("sections", "GET", "/v1/me/sections", locals())

    async def send(self, room: str, *, text: str, after: str | None = None, buttons: list[Button] | None = None, cid: str | None = None, content: Content | None = None, custom: Custom | None = None, keep_unread: bool | None = None, live: bool | None = None, mentions: Mentions | None = None, reply: int | None = None, stop_by: list[str] | None = None, thread: int | None = None) -> Sent:
        """Sends a message."""
        return await self._call("send", "POST", "/v1/rooms/{room}/messages", locals())

    async def server_add_member(self, room: str, user: str, *, notify: bool | None = None, role: Role | None = None) -> Empty:
        """Adds a user to a room without an invitation, or changes a member's role."""
        return await self._call("server_add_member", "POST", "/v1/server/rooms/{room}/members/{user}", locals())

    async def server_delete_user(self, user: str, *, messages: bool | None = None) -> Empty:
        """Deletes the account of a user of the product permanently."""
        return await self._call("server_delete_user", "DELETE", "/v1/server/users/{user}", locals())

    async def server_keys(self) -> ServerKeys:
        """Lists the server keys, without their secrets."""
        return await self._call("server_keys", "GET", "/v1/server-keys", locals())

    async def server_notifications(self, user: str) -> NotificationReport:
        """Says why a user of the product was notified or not."""
        return await self._call("server_notifications", "GET", "/v1/server/users/{user}/notifications", locals())

    async def server_remove_member(self, room: str, user: str) -> Empty:
        """Removes a member from a room, with the same effects as a kick."""
        return await self._call("server_remove_member", "DELETE", "/v1/server/rooms/{room}/members/{user}", locals())

    async def server_room(self, *, title: str, custom: Custom | None = None, key: str | None = None, members: list[str] | None = None, open: bool | None = None, places_max: int | None = None, topic: str | None = None) -> Room:
        """Creates a group or an open room that no person owns, or returns the room with this `key`."""
        return await self._call("server_room", "POST", "/v1/server/rooms", locals())

    async def server_rooms(self, *, after: str | None = None, field: str | None = None, limit: int | None = None, value: str | None = None) -> Rooms:
        """Lists the rooms that server keys have made, ordered by id."""
        return await self._call("server_rooms", "GET", "/v1/server/rooms", locals())

    async def server_send(self, room: str, *, text: str, after: str | None = None, buttons: list[Button] | None = None, cid: str | None = None, custom: Custom | None = None, live: bool | None = None, mentions: Mentions | None = None, reply: int | None = None, stop_by: list[str] | None = None, thread: int | None = None, user: str | None = None) -> Sent:
        """Sends a message as a member of the room, or as the system."""
        return await self._call("server_send", "POST", "/v1/server/rooms/{room}/messages", locals())

    async def server_set_room(self, room: str, *, custom: Custom | None = None, title: str | None = None, topic: str | None = None) -> Room:
        """Changes a room's title, topic or custom data. Members receive the event `changed`."""
        return await self._call("server_set_room", "PATCH", "/v1/server/rooms/{room}", locals())

    async def server_test_push(self, user: str) -> TestedDevices:
        """Sends a test push to each subscribed device of a user of the product, and returns their results."""
        return await self._call("server_test_push", "POST", "/v1/server/users/{user}/test-push", locals())

    async def server_user(self, *, subject: str, custom: Custom | None = None, issuer: str | None = None, may: list[Permission] | None = None, name: str | None = None, user: str | None = None) -> Profile:
        """Creates or updates the user who logs in with the product's tokens for this subject."""
        return await self._call("server_user", "POST", "/v1/server/users", locals())

    async def sessions(self) -> Sessions:
        """Lists the caller's sessions, one for each login."""
        return await self._call("sessions", "GET", "/v1/me/sessions", locals())

    async def set_commands(self, *, commands: list[OwnCommand]) -> OwnCommands:
        """Sets the commands of the calling bot, replacing its earlier ones."""
        return await self._call("set_commands", "POST", "/v1/me/commands", locals())

    async def set_community(self, *, file_bytes_max: int | None = None, layout: PageLayout | None = None, push_contact: str | None = None, second_factor: SecondFactorPolicy | None = None, sign_up: SignUpBy | None = None, strong_passwords: bool | None = None, team_name: str | None = None, user_bytes_max: int | None = None, web_previews: bool | None = None) -> TunedSettings:
        """Changes the team's name and the settings of the community, on all nodes and without a restart."""
        return await self._call("set_community", "PATCH", "/v1/community", locals())

    async def set_default_room(self, room: str, *, on: bool) -> Empty:
        """Makes a room a default room, or an ordinary room again."""
        return await self._call("set_default_room", "POST", "/v1/default-rooms/{room}", locals())

    async def set_mail(self, *, address: str, password: str, language: Language | None = None) -> MyMail:
        """Replaces the caller's mail address, and sends a link to it that confirms it."""
        return await self._call("set_mail", "PUT", "/v1/me/mail", locals())

    async def set_my_room(self, room: str, *, notify: RoomNotify | None = None, pinned: bool | None = None, quiet_for_ms: int | None = None, quiet_until_ms: int | None = None, reset_notify: bool | None = None) -> Room:
        """Changes the caller's own settings for a room: its notifications, and whether it is pinned in the room list."""
        return await self._call("set_my_room", "PATCH", "/v1/rooms/{room}/my", locals())

    async def set_my_webhook(self, *, url: str, reports: bool | None = None, secret: str | None = None, unread_after_ms: int | None = None) -> MyWebhook:
        """Sets the account-wide webhook of the calling bot, or of the product if the caller is a server key."""
        return await self._call("set_my_webhook", "POST", "/v1/me/webhook", locals())

    async def set_nickname(self, room: str, *, nickname: str) -> Empty:
        """Sets or removes the caller's nickname in an open room."""
        return await self._call("set_nickname", "PUT", "/v1/rooms/{room}/nickname", locals())

    async def set_notification_settings(self, *, notify: AccountNotify | None = None, paused_for_ms: int | None = None, quiet_hours: QuietHoursAsked | None = None, show: Shows | None = None) -> NotificationSettings:
        """Changes the caller's notification settings."""
        return await self._call("set_notification_settings", "PATCH", "/v1/me/notifications", locals())

    async def set_presence(self, *, state: StateAsked | None = None, status: StatusAsked | None = None) -> MyPresence:
        """Changes the caller's presence state, status, or both."""
        return await self._call("set_presence", "PATCH", "/v1/me/presence", locals())

    async def set_privacy(self, *, findable: bool | None = None, private_reading: bool | None = None) -> Privacy:
        """Changes the caller's privacy settings."""
        return await self._call("set_privacy", "PATCH", "/v1/me/privacy", locals())

    async def set_profile(self, *, display_name: str) -> Profile:
        """Changes the caller's display name."""
        return await self._call("set_profile", "PATCH", "/v1/me", locals())

    async def set_role(self, room: str, *, role: Role, user: str) -> Empty:
        """Changes a member's role."""
        return await self._call("set_role", "POST", "/v1/rooms/{room}/role", locals())

    async def set_room(self, room: str, *, features: FeaturesChange | None = None, frozen: bool | None = None, picture: str | None = None, places_max: int | None = None, retention: RetentionChange | None = None, rights: RightsChange | None = None, signals: list[str] | None = None, slow_mode_s: int | None = None, title: str | None = None, topic: str | None = None) -> Room:
        """Changes a room's title, topic, picture or settings."""
        return await self._call("set_room", "PATCH", "/v1/rooms/{room}", locals())

    async def set_sections(self, *, sections: list[RoomSection], version: int) -> Sections:
        """Replaces the caller's sections. All devices of the caller receive the push `sections`."""
        return await self._call("set_sections", "PUT", "/v1/me/sections", locals())

    async def sign_up(self, *, password: str, user: str, device: str | None = None, display_name: str | None = None, invitation: str | None = None) -> LoggedIn:
        """Creates an account and logs in."""
        return await self._call("sign_up", "POST", "/v1/users", locals())

    async def sign_up_invitations(self) -> SignUpInvitations:
        """Lists the valid sign-up invitations, oldest first."""
        return await self._call("sign_up_invitations", "GET", "/v1/sign-up/invitations", locals())

    async def sign_up_policy(self, *, invitation: str | None = None) -> SignUpPolicyInfo:
        """Returns who may sign up here, and checks an invitation."""
        return await self._call("sign_up_policy", "GET", "/v1/sign-up", locals())

    async def signal(self, room: str, *, kind: str, count: int | None = None) -> Empty:
        """Sends taps of one kind to an open room, such as hearts."""
        return await self._call("signal", "POST", "/v1/rooms/{room}/signals", locals())

    async def staff(self) -> Staff:
        """Lists the staff of the cluster."""
        return await self._call("staff", "GET", "/v1/staff", locals())

    async def stream_ticket(self) -> StreamTicket:
        """Creates a ticket that opens an event stream (`GET /v1/stream`) without a token."""
        return await self._call("stream_ticket", "POST", "/v1/stream-tickets", locals())

    async def subscribe(self, *, type: DeviceType, address: str | None = None, auth: str | None = None, closes: bool | None = None, endpoint: str | None = None, language: Language | None = None, p256dh: str | None = None, token: str | None = None) -> Empty:
        """Subscribes this device to notifications."""
        return await self._call("subscribe", "POST", "/v1/me/push", locals())

    async def suspend(self, user: str, *, for_ms: int | None = None, reason: str | None = None) -> Empty:
        """Suspends a user from the whole cluster."""
        return await self._call("suspend", "POST", "/v1/suspensions/{user}", locals())

    async def suspensions(self, *, limit: int | None = None, next: str | None = None) -> Suspensions:
        """Lists the suspended users, ordered by user id."""
        return await self._call("suspensions", "GET", "/v1/suspensions", locals())

    async def test_mail(self, *, address: str) -> MailTested:
        """Sends a test mail from this node, and waits up to 8 seconds for the SMTP server's reply."""
        return await self._call("test_mail", "POST", "/v1/community/test-mail", locals())

    async def thread(self, room: str, seq: int, *, after: int | None = None, before: int | None = None, limit: int | None = None) -> Page:
        """Returns a page of the replies in a thread. Paging works as in `history`."""
        return await self._call("thread", "GET", "/v1/rooms/{room}/messages/{seq}/thread", locals())

    async def threads(self, *, limit: int | None = None, next: str | None = None) -> FollowedThreads:
        """Lists the threads that the caller follows, in all rooms."""
        return await self._call("threads", "GET", "/v1/me/threads", locals())

    async def tunables(self) -> TunedSettings:
        """Returns the settings that can be changed while the cluster runs, and who changed them."""
        return await self._call("tunables", "GET", "/v1/tunables", locals())

    async def tune(self, *, name: str, value: int) -> TunedSettings:
        """Changes a setting on all nodes."""
        return await self._call("tune", "PATCH", "/v1/tunables", locals())

    async def typing(self, room: str, *, on: bool) -> Empty:
        """Reports that the caller is typing in a room, or has stopped."""
        return await self._call("typing", "POST", "/v1/rooms/{room}/typing", locals())

    async def unarchive(self, room: str) -> Room:
        """Unarchives a room."""
        return await self._call("unarchive", "POST", "/v1/rooms/{room}/unarchive", locals())

    async def unarchive_any_room(self, room: str) -> Empty:
        """Unarchives any group or open room."""
        return await self._call("unarchive_any_room", "POST", "/v1/all-rooms/{room}/unarchive", locals())

    async def unban(self, room: str, user: str) -> Empty:
        """Lifts a user's ban from a room."""
        return await self._call("unban", "DELETE", "/v1/rooms/{room}/bans/{user}", locals())

    async def unblock(self, user: str) -> Empty:
        """Unblocks a user."""
        return await self._call("unblock", "DELETE", "/v1/me/blocks/{user}", locals())

    async def unfollow_thread(self, room: str, seq: int) -> ReadMark:
        """Unfollows the thread under a message, and marks it as read."""
        return await self._call("unfollow_thread", "DELETE", "/v1/rooms/{room}/messages/{seq}/follow", locals())

    async def unmute(self, room: str, user: str) -> Empty:
        """Unmutes a member."""
        return await self._call("unmute", "DELETE", "/v1/rooms/{room}/mutes/{user}", locals())

    async def unread(self) -> Unread:
        """Returns the caller's unread counts, added up over all joined rooms."""
        return await self._call("unread", "GET", "/v1/me/unread", locals())

    async def unsave_message(self, room: str, seq: int) -> Empty:
        """Removes a message from the caller's saved messages."""
        return await self._call("unsave_message", "DELETE", "/v1/me/saved/{room}/{seq}", locals())

    async def unsubscribe(self) -> Empty:
        """Unsubscribes this device from notifications."""
        return await self._call("unsubscribe", "DELETE", "/v1/me/push", locals())

    async def vote(self, room: str, seq: int, *, answers: list[int]) -> Sent:
        """Sets the caller's vote in a poll."""
        return await self._call("vote", "POST", "/v1/rooms/{room}/messages/{seq}/votes", locals())

    async def web_preview(self, room: str, seq: int, *, link: str) -> WebPreview:
        """Returns a preview of a web page that a message links to."""
        return await self._call("web_preview", "GET", "/v1/rooms/{room}/messages/{seq}/web-preview", locals())

    async def webhooks(self, room: str) -> Webhooks:
        """Lists the webhooks of a room, without their secrets."""
        return await self._call("webhooks", "GET", "/v1/rooms/{room}/webhooks", locals())


class SyncCalls(ABC):
    """The operations. Fields of the path are positional, and a field that is None is left out."""

    @abstractmethod
    def _call(self, operation: str, method: str, path: str, arguments: dict[str, Any]) -> Any: ...

    def accept_contact(self, user: str) -> Contact:
        """Accepts a contact request."""
        return self._call("accept_contact", "POST", "/v1/me/contacts/{user}/accept", locals())

    def account(self, user: str) -> AccountWithSessions:
        """Returns an account with its sessions."""
        return self._call("account", "GET", "/v1/accounts/{user}", locals())

    def accounts(self, *, limit: int | None = None, next: str | None = None, search: str | None = None) -> Accounts:
        """Lists the accounts of the cluster, ordered by user id, or by name with `search`."""
        return self._call("accounts", "GET", "/v1/accounts", locals())

    def all_rooms(self, *, limit: int | None = None, next: str | None = None, search: str | None = None) -> AllRooms:
        """Lists all groups and open rooms of the cluster, newest first."""
        return self._call("all_rooms", "GET", "/v1/all-rooms", locals())

    def append(self, room: str, seq: int, *, offset: int, text: str) -> Appended:
        """Adds a part to a live message."""
        return self._call("append", "POST", "/v1/rooms/{room}/messages/{seq}/parts", locals())

    def appoint(self, user: str, *, role: StaffRole) -> Empty:
        """Gives a user a staff role. The role `none` dismisses the user from the staff."""
        return self._call("appoint", "POST", "/v1/staff/{user}", locals())

    def archive(self, room: str) -> Room:
        """Archives a room, which makes it read-only."""
        return self._call("archive", "POST", "/v1/rooms/{room}/archive", locals())

    def archive_any_room(self, room: str) -> Empty:
        """Archives any group or open room. The room's admins can unarchive it."""
        return self._call("archive_any_room", "POST", "/v1/all-rooms/{room}/archive", locals())

    def ask_to_stop(self, room: str, seq: int) -> Empty:
        """Asks the sender of a live message to stop writing."""
        return self._call("ask_to_stop", "POST", "/v1/rooms/{room}/messages/{seq}/stop", locals())

    def audit(self, *, by: AuditActor | None = None, limit: int | None = None, next: str | None = None, user: str | None = None) -> Audit:
        """Returns a page of the audit log, newest first."""
        return self._call("audit", "GET", "/v1/audit", locals())

    def ban(self, room: str, *, user: str, delete_messages_ms: int | None = None, for_ms: int | None = None, reason: str | None = None) -> BanOutcome:
        """Bans a user from a room, whether or not the user is a member."""
        return self._call("ban", "POST", "/v1/rooms/{room}/bans", locals())

    def bans(self, room: str, *, limit: int | None = None, next: str | None = None) -> Bans:
        """Lists the users who are banned from a room."""
        return self._call("bans", "GET", "/v1/rooms/{room}/bans", locals())

    def begin_second_factor(self, *, password: str) -> AuthenticatorSetup:
        """Creates a key for an authenticator app (RFC 6238: SHA-1, six digits, 30 s)."""
        return self._call("begin_second_factor", "POST", "/v1/me/second-factor", locals())

    def block(self, user: str) -> Empty:
        """Blocks a user."""
        return self._call("block", "POST", "/v1/me/blocks/{user}", locals())

    def blocks(self, *, limit: int | None = None, next: str | None = None) -> Blocks:
        """Lists the users whom the caller has blocked, ordered by user id."""
        return self._call("blocks", "GET", "/v1/me/blocks", locals())

    def bot_tokens(self, bot: str) -> BotTokens:
        """Lists the tokens of one of the caller's bots, without their secrets."""
        return self._call("bot_tokens", "GET", "/v1/me/bots/{bot}/tokens", locals())

    def bots(self) -> Bots:
        """Lists the caller's bots, oldest first."""
        return self._call("bots", "GET", "/v1/me/bots", locals())

    def change_password(self, *, new_password: str, old_password: str) -> Empty:
        """Changes the caller's password and ends all other sessions."""
        return self._call("change_password", "POST", "/v1/me/password", locals())

    def check_password(self, *, password: str, display_name: str | None = None, user: str | None = None) -> CheckedPassword:
        """Says whether a password is too weak to be chosen."""
        return self._call("check_password", "POST", "/v1/passwords/check", locals())

    def check_reset_link(self, *, link: str) -> CheckedResetLink:
        """Checks a reset link without using it."""
        return self._call("check_reset_link", "POST", "/v1/reset-links/check", locals())

    def claim_key_packages(self, room: str, *, devices: dict[str, list[str]], previous: int) -> ClaimedKeyPackages:
        """Hands out a key package of each of these devices, for the caller's next commit."""
        return self._call("claim_key_packages", "POST", "/v1/rooms/{room}/key-packages", locals())

    def commands(self, room: str) -> RoomCommands:
        """Lists the commands of the bots in a room."""
        return self._call("commands", "GET", "/v1/rooms/{room}/commands", locals())

    def commit(self, room: str, *, previous: int, roster: dict[str, list[str]], cid: str | None = None, commit: str | None = None, group: str | None = None, welcome: str | None = None) -> Sent:
        """Logs a commit of a secret room's group, or starts a new group."""
        return self._call("commit", "POST", "/v1/rooms/{room}/commits", locals())

    def confirm_mail(self, *, link: str) -> Empty:
        """Confirms a mail address with the link that was sent to it."""
        return self._call("confirm_mail", "POST", "/v1/mail/confirm", locals())

    def confirm_second_factor(self, *, code: str) -> RecoveryCodes:
        """Turns the second factor on, ends all other sessions, and returns ten recovery codes."""
        return self._call("confirm_second_factor", "POST", "/v1/me/second-factor/confirm", locals())

    def contacts(self, *, limit: int | None = None, next: str | None = None) -> Contacts:
        """Lists the caller's contacts and pending contact requests, ordered by user id."""
        return self._call("contacts", "GET", "/v1/me/contacts", locals())

    def create_bot(self, *, bot: str, display_name: str | None = None) -> Profile:
        """Creates a bot that belongs to the caller. With a server key it belongs to the product, which can have 100."""
        return self._call("create_bot", "POST", "/v1/me/bots", locals())

    def create_bot_token(self, bot: str, *, scopes: list[Scope], name: str | None = None, secret: str | None = None) -> CreatedBotToken:
        """Creates a token for one of the caller's bots."""
        return self._call("create_bot_token", "POST", "/v1/me/bots/{bot}/tokens", locals())

    def create_link(self, room: str, *, for_ms: int | None = None, sign_up: bool | None = None, uses_max: int | None = None) -> LinkInfo:
        """Creates an invitation link to a room."""
        return self._call("create_link", "POST", "/v1/rooms/{room}/links", locals())

    def create_reset_link(self, *, user: str | None = None) -> NewResetLink:
        """Creates a link with which a user chooses a new password, without the old one."""
        return self._call("create_reset_link", "POST", "/v1/reset-links", locals())

    def create_room(self, *, kind: RoomKind, members: list[str] | None = None, secret: bool | None = None, title: str | None = None, topic: str | None = None, with_: str | None = None) -> Room:
        """Creates a room, or returns the existing direct room of two users."""
        return self._call("create_room", "POST", "/v1/rooms", locals())

    def create_watch_link(self, room: str, *, files: bool | None = None, for_ms: int | None = None, signals: bool | None = None) -> LinkInfo:
        """Creates a link that lets people watch an open room without an account."""
        return self._call("create_watch_link", "POST", "/v1/rooms/{room}/watch-links", locals())

    def create_webhook(self, room: str, *, name: str, address: str | None = None, bot: str | None = None) -> NewWebhook:
        """Creates a webhook for a room."""
        return self._call("create_webhook", "POST", "/v1/rooms/{room}/webhooks", locals())

    def decline(self, room: str) -> Empty:
        """Declines an invitation. Unlike `leave`, it never removes a member who has joined."""
        return self._call("decline", "POST", "/v1/rooms/{room}/decline", locals())

    def decline_contact(self, user: str) -> Contact:
        """Declines a contact request."""
        return self._call("decline_contact", "POST", "/v1/me/contacts/{user}/decline", locals())

    def default_rooms(self) -> DefaultRooms:
        """Lists the default rooms, which every user joins automatically."""
        return self._call("default_rooms", "GET", "/v1/default-rooms", locals())

    def delete(self, room: str, seq: int) -> Sent:
        """Deletes a message for everybody."""
        return self._call("delete", "DELETE", "/v1/rooms/{room}/messages/{seq}", locals())

    def delete_account(self, *, messages: bool | None = None, password: str | None = None) -> Empty:
        """Deletes the caller's account permanently."""
        return self._call("delete_account", "POST", "/v1/me/delete", locals())

    def delete_any_room(self, room: str) -> Empty:
        """Deletes any group or open room."""
        return self._call("delete_any_room", "DELETE", "/v1/all-rooms/{room}", locals())

    def delete_bot(self, bot: str) -> Empty:
        """Deletes one of the caller's bots. Its messages stay."""
        return self._call("delete_bot", "DELETE", "/v1/me/bots/{bot}", locals())

    def delete_my_webhook(self) -> Empty:
        """Deletes the account-wide webhook of the calling bot or of the product."""
        return self._call("delete_my_webhook", "DELETE", "/v1/me/webhook", locals())

    def delete_reported(self, report: str) -> Empty:
        """Deletes the message that a report is about, and resolves the reports about it."""
        return self._call("delete_reported", "DELETE", "/v1/reports/{report}/message", locals())

    def delete_room(self, room: str) -> Empty:
        """Deletes a room for everybody."""
        return self._call("delete_room", "DELETE", "/v1/rooms/{room}", locals())

    def delete_webhook(self, room: str, webhook: str) -> Empty:
        """Deletes a webhook of a room."""
        return self._call("delete_webhook", "DELETE", "/v1/rooms/{room}/webhooks/{webhook}", locals())

    def edit(self, room: str, seq: int, *, buttons: list[Button] | None = None, cid: str | None = None, custom: Custom | None = None, data: str | None = None, mentions: Mentions | None = None, text: str | None = None) -> Sent:
        """Edits one of the caller's messages."""
        return self._call("edit", "PATCH", "/v1/rooms/{room}/messages/{seq}", locals())

    def edits(self, room: str, seq: int) -> Edits:
        """Lists the earlier versions of an edited message, oldest first."""
        return self._call("edits", "GET", "/v1/rooms/{room}/messages/{seq}/edits", locals())

    def end_poll(self, room: str, seq: int) -> Sent:
        """Ends a poll."""
        return self._call("end_poll", "POST", "/v1/rooms/{room}/messages/{seq}/end-poll", locals())

    def end_second_factor(self, *, code: str, password: str) -> Empty:
        """Turns the caller's second factor off."""
        return self._call("end_second_factor", "POST", "/v1/me/second-factor/end", locals())

    def end_session(self, user: str, session: str) -> Empty:
        """Ends one session of another user, which logs that device out."""
        return self._call("end_session", "DELETE", "/v1/accounts/{user}/sessions/{session}", locals())

    def file_addresses(self, room: str, *, files: list[str]) -> FileAddresses:
        """Returns signed paths at which a browser can load a room's files without a token."""
        return self._call("file_addresses", "POST", "/v1/rooms/{room}/file-addresses", locals())

    def find_users(self, *, prefix: str, limit: int | None = None, next: str | None = None) -> People:
        """Finds users by the beginning of their id, or of a word of their display name."""
        return self._call("find_users", "GET", "/v1/users", locals())

    def finish(self, room: str, seq: int, *, offset: int, buttons: list[Button] | None = None, custom: Custom | None = None, failed: bool | None = None, text: str | None = None) -> Sent:
        """Adds the last part to a live message, and stores its whole text durably."""
        return self._call("finish", "POST", "/v1/rooms/{room}/messages/{seq}/finish", locals())

    def first_admin(self) -> FirstAdmin:
        """While the cluster has no admin, returns the command that an operator runs to make the caller one."""
        return self._call("first_admin", "GET", "/v1/first-admin", locals())

    def focus(self, *, room: str | None = None) -> Empty:
        """Reports which room the user is looking at on this device."""
        return self._call("focus", "POST", "/v1/me/focus", locals())

    def follow_thread(self, room: str, seq: int) -> ReadMark:
        """Follows the thread under a message, so that its replies notify the caller."""
        return self._call("follow_thread", "POST", "/v1/rooms/{room}/messages/{seq}/follow", locals())

    def forward(self, room: str, *, from_room: str, from_seq: int, after: str | None = None, cid: str | None = None) -> Sent:
        """Forwards a text or media message from a room that the caller has joined."""
        return self._call("forward", "POST", "/v1/rooms/{room}/forwards", locals())

    def history(self, room: str, *, after: int | None = None, around: int | None = None, before: int | None = None, cached: bool | None = None, from_ms: int | None = None, limit: int | None = None, skip_members: bool | None = None) -> Page:
        """Returns a page of a room's events, oldest first."""
        return self._call("history", "GET", "/v1/rooms/{room}/messages", locals())

    def inbox(self, *, account: bool | None = None, limit: int | None = None, logins: bool | None = None, next: str | None = None) -> Inbox:
        """Lists the entries of the caller's inbox, newest first."""
        return self._call("inbox", "GET", "/v1/me/inbox", locals())

    def inspect_room(self, room: str, *, limit: int | None = None, next: str | None = None) -> InspectedRoom:
        """Returns a group or open room with a page of its members, ordered by user id."""
        return self._call("inspect_room", "GET", "/v1/all-rooms/{room}", locals())

    def invitations(self) -> Invitations:
        """Lists the caller's pending invitations to rooms, newest first."""
        return self._call("invitations", "GET", "/v1/me/invitations", locals())

    def invite(self, room: str, *, user: str) -> Empty:
        """Invites a user to a room."""
        return self._call("invite", "POST", "/v1/rooms/{room}/invite", locals())

    def invite_to_sign_up(self, *, for_ms: int | None = None, uses_max: int | None = None) -> SignUpInvitation:
        """Creates a sign-up invitation."""
        return self._call("invite_to_sign_up", "POST", "/v1/sign-up/invitations", locals())

    def join(self, room: str) -> Room:
        """Joins an open room, or accepts an invitation."""
        return self._call("join", "POST", "/v1/rooms/{room}/join", locals())

    def join_link(self, code: str) -> Room:
        """Joins a room with an invitation link."""
        return self._call("join_link", "POST", "/v1/links/{code}/join", locals())

    def kick(self, room: str, *, user: str) -> Empty:
        """Removes a member from a room, together with that member's bots."""
        return self._call("kick", "POST", "/v1/rooms/{room}/kick", locals())

    def leave(self, room: str) -> Empty:
        """Leaves a room, or declines an invitation."""
        return self._call("leave", "POST", "/v1/rooms/{room}/leave", locals())

    def limit_session(self, *, for_ms: int) -> Empty:
        """Lets the caller's session expire after a time, as on a shared computer."""
        return self._call("limit_session", "POST", "/v1/me/session-limit", locals())

    def link_card(self, code: str) -> LinkCard:
        """Returns what an invitation link shows to somebody without an account."""
        return self._call("link_card", "GET", "/v1/links/{code}/card", locals())

    def links(self, room: str) -> Links:
        """Lists the valid invitation links of a room."""
        return self._call("links", "GET", "/v1/rooms/{room}/links", locals())

    def listeners(self, room: str) -> RoomListeners:
        """Lists the webhooks that receive a room's events."""
        return self._call("listeners", "GET", "/v1/rooms/{room}/listeners", locals())

    def live_text(self, room: str, seq: int) -> LiveText:
        """Returns the text that a live message has so far."""
        return self._call("live_text", "GET", "/v1/rooms/{room}/messages/{seq}/live", locals())

    def login(self, *, password: str, user: str, code: str | None = None, device: str | None = None, device_key: str | None = None) -> LoggedIn:
        """Logs in, which creates a session with its own token."""
        return self._call("login", "POST", "/v1/login", locals())

    def logout(self) -> Empty:
        """Ends the caller's session."""
        return self._call("logout", "POST", "/v1/logout", locals())

    def mail(self) -> MyMail:
        """Returns the caller's mail address. Nobody else can see it."""
        return self._call("mail", "GET", "/v1/me/mail", locals())

    def mark_read(self, room: str, *, seq: int, scope: ReadScope | None = None, thread: int | None = None) -> ReadMark:
        """Marks a room or a thread as read up to a message. The read marker only moves forwards."""
        return self._call("mark_read", "POST", "/v1/rooms/{room}/read", locals())

    def mark_received(self, room: str, *, seq: int) -> ReceivedMark:
        """Reports that a room's messages have reached one of the caller's devices. The marker only moves forwards."""
        return self._call("mark_received", "POST", "/v1/rooms/{room}/received", locals())

    def mark_unread(self, room: str, *, seq: int) -> ReadMark:
        """Marks a message, and the messages after it, as unread for the caller."""
        return self._call("mark_unread", "POST", "/v1/rooms/{room}/unread", locals())

    def me(self) -> Profile:
        """Returns the caller's profile."""
        return self._call("me", "GET", "/v1/me", locals())

    def members(self, room: str, *, limit: int | None = None, next: str | None = None, search: str | None = None) -> Members:
        """Lists the members of a room, ordered by user id."""
        return self._call("members", "GET", "/v1/rooms/{room}/members", locals())

    def mentions(self, *, limit: int | None = None, next: str | None = None) -> MentionList:
        """Lists the messages that mention the caller in all joined rooms, newest first."""
        return self._call("mentions", "GET", "/v1/me/mentions", locals())

    def move_report(self, report: str, *, state: ReportState, note: str | None = None) -> Report:
        """Changes the state of a report."""
        return self._call("move_report", "PATCH", "/v1/reports/{report}", locals())

    def mute(self, room: str, *, user: str, for_ms: int | None = None) -> Empty:
        """Mutes a member, who can then read, delete and moderate, but not send, pin, invite or change the room."""
        return self._call("mute", "POST", "/v1/rooms/{room}/mutes", locals())

    def my_webhook(self) -> MyWebhook:
        """Returns the account-wide webhook of the calling bot or of the product."""
        return self._call("my_webhook", "GET", "/v1/me/webhook", locals())

    def nodes(self) -> Nodes:
        """Returns the nodes that the caller can connect to, and the limits for clients."""
        return self._call("nodes", "GET", "/v1/connect", locals())

    def notification_settings(self) -> NotificationSettings:
        """Returns the caller's notification settings."""
        return self._call("notification_settings", "GET", "/v1/me/notifications", locals())

    def notification_shown(self, *, id: str) -> Empty:
        """Reports that this device has shown a notification itself, so that its push service does not deliver it again."""
        return self._call("notification_shown", "POST", "/v1/me/notifications/shown", locals())

    def open_rooms(self, *, limit: int | None = None, next: str | None = None, order: DirectoryOrder | None = None, search: str | None = None) -> Rooms:
        """Lists the open rooms, which anybody may join."""
        return self._call("open_rooms", "GET", "/v1/open-rooms", locals())

    def people(self, *, limit: int | None = None, next: str | None = None) -> People:
        """Lists the people on this server, ordered by display name."""
        return self._call("people", "GET", "/v1/people", locals())

    def pin(self, room: str, seq: int, *, on: bool | None = None) -> Sent:
        """Pins or unpins a message."""
        return self._call("pin", "POST", "/v1/rooms/{room}/messages/{seq}/pin", locals())

    def pins(self, room: str, *, limit: int | None = None, next: str | None = None) -> Pins:
        """Lists the pinned messages of a room, newest pin first."""
        return self._call("pins", "GET", "/v1/rooms/{room}/pins", locals())

    def poll_votes(self, room: str, seq: int, *, limit: int | None = None, next: str | None = None) -> PollVotes:
        """Lists the votes in a poll, with the voters. For a secret poll it returns only the caller's own vote."""
        return self._call("poll_votes", "GET", "/v1/rooms/{room}/messages/{seq}/votes", locals())

    def presence(self, *, users: list[str]) -> Presences:
        """Returns the presence of up to 100 users, in the order of the request."""
        return self._call("presence", "POST", "/v1/presence", locals())

    def press(self, room: str, seq: int, *, button: str, cid: str | None = None) -> Sent:
        """Presses a button of a message."""
        return self._call("press", "POST", "/v1/rooms/{room}/messages/{seq}/presses", locals())

    def preview_link(self, code: str) -> Preview:
        """Returns the room that an invitation link leads to, without joining it."""
        return self._call("preview_link", "GET", "/v1/links/{code}", locals())

    def privacy(self) -> Privacy:
        """Returns the caller's privacy settings."""
        return self._call("privacy", "GET", "/v1/me/privacy", locals())

    def profile(self, user: str) -> Profile:
        """Returns a user's profile. That of `_server` has the name of the system user, `product.name`."""
        return self._call("profile", "GET", "/v1/users/{user}", locals())

    def publish_key_packages(self, *, batch: int, packages: list[str], last_resort: str | None = None, unlinked: bool | None = None) -> OwnSecretDevice:
        """Publishes key packages, with which others add the caller's device to secret rooms."""
        return self._call("publish_key_packages", "POST", "/v1/me/key-packages", locals())

    def react(self, room: str, seq: int, *, emoji: str, on: bool | None = None) -> Sent:
        """Adds or removes the caller's reaction to a message."""
        return self._call("react", "POST", "/v1/rooms/{room}/messages/{seq}/reactions", locals())

    def reactions(self, room: str, seq: int, *, emoji: str | None = None, limit: int | None = None, next: str | None = None) -> Reactions:
        """Lists the reactions to a message, with the users who reacted."""
        return self._call("reactions", "GET", "/v1/rooms/{room}/messages/{seq}/reactions", locals())

    def read_inbox(self, *, tags: list[str] | None = None) -> InboxUnread:
        """Marks entries of the caller's inbox as read. It moves no read marker of a room."""
        return self._call("read_inbox", "POST", "/v1/me/inbox/read", locals())

    def readmit(self, user: str) -> Empty:
        """Allows a single sign-on user to get a new account, after an operator has deleted the old one."""
        return self._call("readmit", "POST", "/v1/accounts/{user}/readmit", locals())

    def reauthenticate(self, *, password: str, code: str | None = None) -> Empty:
        """Proves again that the caller owns the account, for the operations that need a fresh proof."""
        return self._call("reauthenticate", "POST", "/v1/me/reauthenticate", locals())

    def receipts(self, room: str) -> Receipts:
        """Returns how far each member of a room has read and received its messages."""
        return self._call("receipts", "GET", "/v1/rooms/{room}/receipts", locals())

    def remove_contact(self, user: str) -> Contact:
        """Removes a contact, or ends a contact request in either direction."""
        return self._call("remove_contact", "DELETE", "/v1/me/contacts/{user}", locals())

    def remove_logo(self) -> ConfiguredSettings:
        """Removes the team's logo. `PUT` on the same path uploads one."""
        return self._call("remove_logo", "DELETE", "/v1/community/logo", locals())

    def remove_mail(self) -> Empty:
        """Removes the caller's mail address. Links that were sent to it stop working."""
        return self._call("remove_mail", "DELETE", "/v1/me/mail", locals())

    def remove_picture(self) -> Profile:
        """Removes the caller's profile picture. `PUT` on the same path uploads one."""
        return self._call("remove_picture", "DELETE", "/v1/me/picture", locals())

    def remove_second_factor(self, user: str) -> Empty:
        """Removes the second factor of a user who has lost the app and the recovery codes."""
        return self._call("remove_second_factor", "DELETE", "/v1/accounts/{user}/second-factor", locals())

    def renew_password(self, user: str) -> RenewedPassword:
        """Gives another user a generated password, and logs all of that user's devices out."""
        return self._call("renew_password", "POST", "/v1/accounts/{user}/password", locals())

    def renew_recovery_codes(self, *, code: str, password: str) -> RecoveryCodes:
        """Replaces all recovery codes of the caller with ten new ones."""
        return self._call("renew_recovery_codes", "POST", "/v1/me/second-factor/recovery-codes", locals())

    def report(self, *, reason: ReportReason, note: str | None = None, room: str | None = None, seq: int | None = None, user: str | None = None, words: str | None = None) -> Reported:
        """Reports a message or a user to the staff."""
        return self._call("report", "POST", "/v1/reports", locals())

    def reports(self, *, limit: int | None = None, next: str | None = None, state: ReportState | None = None) -> Reports:
        """Lists the reports in one state, oldest first."""
        return self._call("reports", "GET", "/v1/reports", locals())

    def request_contact(self, user: str) -> Contact:
        """Sends a contact request to a user."""
        return self._call("request_contact", "POST", "/v1/me/contacts/{user}", locals())

    def request_reset(self, *, address: str, language: Language | None = None) -> Empty:
        """Sends a reset link to a mail address, if an account has confirmed it."""
        return self._call("request_reset", "POST", "/v1/reset-links/request", locals())

    def reset_nickname(self, room: str, user: str) -> Empty:
        """Removes a member's nickname. Mute the member too, to prevent a new one."""
        return self._call("reset_nickname", "DELETE", "/v1/rooms/{room}/nicknames/{user}", locals())

    def reset_password(self, *, link: str, password: str, code: str | None = None, device: str | None = None) -> LoggedIn:
        """Sets a new password with a reset link, ends all sessions, and logs in."""
        return self._call("reset_password", "POST", "/v1/reset-links/use", locals())

    def reset_person_key(self) -> Empty:
        """Gives up the account's person key, so that the caller can start over with a new one."""
        return self._call("reset_person_key", "DELETE", "/v1/me/person-key", locals())

    def restore(self, user: str) -> Empty:
        """Lifts a user's suspension; a server key only one by a key."""
        return self._call("restore", "DELETE", "/v1/suspensions/{user}", locals())

    def resume_webhook(self, room: str, webhook: str) -> Empty:
        """Turns a webhook on again."""
        return self._call("resume_webhook", "POST", "/v1/rooms/{room}/webhooks/{webhook}/resume", locals())

    def revoke(self, session: str, *, wipe: bool | None = None) -> Empty:
        """Ends one of the caller's sessions."""
        return self._call("revoke", "DELETE", "/v1/me/sessions/{session}", locals())

    def revoke_bot_token(self, bot: str, session: str) -> Empty:
        """Revokes a token of one of the caller's bots."""
        return self._call("revoke_bot_token", "DELETE", "/v1/me/bots/{bot}/tokens/{session}", locals())

    def revoke_link(self, room: str, link: str) -> Empty:
        """Revokes an invitation link."""
        return self._call("revoke_link", "DELETE", "/v1/rooms/{room}/links/{link}", locals())

    def revoke_server_key(self, id: str) -> Empty:
        """Revokes a server key, and the bot tokens that it has made."""
        return self._call("revoke_server_key", "DELETE", "/v1/server-keys/{id}", locals())

    def revoke_sign_up_invitation(self, link: str) -> Empty:
        """Revokes a sign-up invitation."""
        return self._call("revoke_sign_up_invitation", "DELETE", "/v1/sign-up/invitations/{link}", locals())

    def room(self, room: str) -> Room:
        """Returns a room."""
        return self._call("room", "GET", "/v1/rooms/{room}", locals())

    def rooms(self, *, archived: bool | None = None, limit: int | None = None, next: str | None = None) -> Rooms:
        """Lists the caller's rooms: pinned rooms first, then the others by their newest message."""
        return self._call("rooms", "GET", "/v1/rooms", locals())

    def save_message(self, room: str, seq: int) -> MessageSaved:
        """Adds a message to the caller's saved messages."""
        return self._call("save_message", "POST", "/v1/me/saved/{room}/{seq}", locals())

    def saved_messages(self, *, limit: int | None = None, next: str | None = None, with_: SavedContent | None = None) -> SavedMessages:
        """Lists the caller's saved messages, most recently saved first."""
        return self._call("saved_messages", "GET", "/v1/me/saved", locals())

    def search(self, *, after_ms: int | None = None, before_ms: int | None = None, from_: str | None = None, has: HasContent | None = None, limit: int | None = None, next: str | None = None, other_forms: bool | None = None, room: str | None = None, text: str | None = None) -> FoundMessages:
        """Searches the messages of the rooms that the caller has joined, newest first."""
        return self._call("search", "GET", "/v1/search", locals())

    def second_factor(self) -> SecondFactor:
        """Returns whether the caller has a second factor, and whether the server demands one."""
        return self._call("second_factor", "GET", "/v1/me/second-factor", locals())

    def secret_commit(self, room: str, seq: int) -> LoggedCommit:
        """Returns a commit, or its welcome if it has added the caller's device."""
        return self._call("secret_commit", "GET", "/v1/rooms/{room}/commits/{seq}", locals())

    def secret_device(self) -> OwnSecretDevice:
        """Returns the device of the caller's session, and how many of its key packages are left."""
        return self._call("secret_device", "GET", "/v1/me/secret-device", locals())

    def secret_room(self, room: str) -> SecretRoomState:
        """Returns the devices that may be in a secret room's group, and those that are."""
        return self._call("secret_room", "GET", "/v1/rooms/{room}/secret", locals())

    def secret_send(self, room: str, *, data: str, cid: str | None = None, file: str | None = None, target: int | None = None) -> Sent:
        """Sends an encrypted message, edit or reaction to a secret room."""
        return self._call("secret_send", "POST", "/v1/rooms/{room}/secret-messages", locals())

    def sections(self) -> Sections:
        """Returns the sections into which the caller has sorted the list of rooms."""
        return self._call("sections", "GET", "/v1/me/sections", locals())

    def send(self, room: str, *, text: str, after: str | None = None, buttons: list[Button] | None = None, cid: str | None = None, content: Content | None = None, custom: Custom | None = None, keep_unread: bool | None = None, live: bool | None = None, mentions: Mentions | None = None, reply: int | None = None, stop_by: list[str] | None = None, thread: int | None = None) -> Sent:
        """Sends a message."""
        return self._call("send", "POST", "/v1/rooms/{room}/messages", locals())

    def server_add_member(self, room: str, user: str, *, notify: bool | None = None, role: Role | None = None) -> Empty:
        """Adds a user to a room without an invitation, or changes a member's role."""
        return self._call("server_add_member", "POST", "/v1/server/rooms/{room}/members/{user}", locals())

    def server_delete_user(self, user: str, *, messages: bool | None = None) -> Empty:
        """Deletes the account of a user of the product permanently."""
        return self._call("server_delete_user", "DELETE", "/v1/server/users/{user}", locals())

    def server_keys(self) -> ServerKeys:
        """Lists the server keys, without their secrets."""
        return self._call("server_keys", "GET", "/v1/server-keys", locals())

    def server_notifications(self, user: str) -> NotificationReport:
        """Says why a user of the product was notified or not."""
        return self._call("server_notifications", "GET", "/v1/server/users/{user}/notifications", locals())

    def server_remove_member(self, room: str, user: str) -> Empty:
        """Removes a member from a room, with the same effects as a kick."""
        return self._call("server_remove_member", "DELETE", "/v1/server/rooms/{room}/members/{user}", locals())

    def server_room(self, *, title: str, custom: Custom | None = None, key: str | None = None, members: list[str] | None = None, open: bool | None = None, places_max: int | None = None, topic: str | None = None) -> Room:
        """Creates a group or an open room that no person owns, or returns the room with this `key`."""
        return self._call("server_room", "POST", "/v1/server/rooms", locals())

    def server_rooms(self, *, after: str | None = None, field: str | None = None, limit: int | None = None, value: str | None = None) -> Rooms:
        """Lists the rooms that server keys have made, ordered by id."""
        return self._call("server_rooms", "GET", "/v1/server/rooms", locals())

    def server_send(self, room: str, *, text: str, after: str | None = None, buttons: list[Button] | None = None, cid: str | None = None, custom: Custom | None = None, live: bool | None = None, mentions: Mentions | None = None, reply: int | None = None, stop_by: list[str] | None = None, thread: int | None = None, user: str | None = None) -> Sent:
        """Sends a message as a member of the room, or as the system."""
        return self._call("server_send", "POST", "/v1/server/rooms/{room}/messages", locals())

    def server_set_room(self, room: str, *, custom: Custom | None = None, title: str | None = None, topic: str | None = None) -> Room:
        """Changes a room's title, topic or custom data. Members receive the event `changed`."""
        return self._call("server_set_room", "PATCH", "/v1/server/rooms/{room}", locals())

    def server_test_push(self, user: str) -> TestedDevices:
        """Sends a test push to each subscribed device of a user of the product, and returns their results."""
        return self._call("server_test_push", "POST", "/v1/server/users/{user}/test-push", locals())

    def server_user(self, *, subject: str, custom: Custom | None = None, issuer: str | None = None, may: list[Permission] | None = None, name: str | None = None, user: str | None = None) -> Profile:
        """Creates or updates the user who logs in with the product's tokens for this subject."""
        return self._call("server_user", "POST", "/v1/server/users", locals())

    def sessions(self) -> Sessions:
        """Lists the caller's sessions, one for each login."""
        return self._call("sessions", "GET", "/v1/me/sessions", locals())

    def set_commands(self, *, commands: list[OwnCommand]) -> OwnCommands:
        """Sets the commands of the calling bot, replacing its earlier ones."""
        return self._call("set_commands", "POST", "/v1/me/commands", locals())

    def set_community(self, *, file_bytes_max: int | None = None, layout: PageLayout | None = None, push_contact: str | None = None, second_factor: SecondFactorPolicy | None = None, sign_up: SignUpBy | None = None, strong_passwords: bool | None = None, team_name: str | None = None, user_bytes_max: int | None = None, web_previews: bool | None = None) -> TunedSettings:
        """Changes the team's name and the settings of the community, on all nodes and without a restart."""
        return self._call("set_community", "PATCH", "/v1/community", locals())

    def set_default_room(self, room: str, *, on: bool) -> Empty:
        """Makes a room a default room, or an ordinary room again."""
        return self._call("set_default_room", "POST", "/v1/default-rooms/{room}", locals())

    def set_mail(self, *, address: str, password: str, language: Language | None = None) -> MyMail:
        """Replaces the caller's mail address, and sends a link to it that confirms it."""
        return self._call("set_mail", "PUT", "/v1/me/mail", locals())

    def set_my_room(self, room: str, *, notify: RoomNotify | None = None, pinned: bool | None = None, quiet_for_ms: int | None = None, quiet_until_ms: int | None = None, reset_notify: bool | None = None) -> Room:
        """Changes the caller's own settings for a room: its notifications, and whether it is pinned in the room list."""
        return self._call("set_my_room", "PATCH", "/v1/rooms/{room}/my", locals())

    def set_my_webhook(self, *, url: str, reports: bool | None = None, secret: str | None = None, unread_after_ms: int | None = None) -> MyWebhook:
        """Sets the account-wide webhook of the calling bot, or of the product if the caller is a server key."""
        return self._call("set_my_webhook", "POST", "/v1/me/webhook", locals())

    def set_nickname(self, room: str, *, nickname: str) -> Empty:
        """Sets or removes the caller's nickname in an open room."""
        return self._call("set_nickname", "PUT", "/v1/rooms/{room}/nickname", locals())

    def set_notification_settings(self, *, notify: AccountNotify | None = None, paused_for_ms: int | None = None, quiet_hours: QuietHoursAsked | None = None, show: Shows | None = None) -> NotificationSettings:
        """Changes the caller's notification settings."""
        return self._call("set_notification_settings", "PATCH", "/v1/me/notifications", locals())

    def set_presence(self, *, state: StateAsked | None = None, status: StatusAsked | None = None) -> MyPresence:
        """Changes the caller's presence state, status, or both."""
        return self._call("set_presence", "PATCH", "/v1/me/presence", locals())

    def set_privacy(self, *, findable: bool | None = None, private_reading: bool | None = None) -> Privacy:
        """Changes the caller's privacy settings."""
        return self._call("set_privacy", "PATCH", "/v1/me/privacy", locals())

    def set_profile(self, *, display_name: str) -> Profile:
        """Changes the caller's display name."""
        return self._call("set_profile", "PATCH", "/v1/me", locals())

    def set_role(self, room: str, *, role: Role, user: str) -> Empty:
        """Changes a member's role."""
        return self._call("set_role", "POST", "/v1/rooms/{room}/role", locals())

    def set_room(self, room: str, *, features: FeaturesChange | None = None, frozen: bool | None = None, picture: str | None = None, places_max: int | None = None, retention: RetentionChange | None = None, rights: RightsChange | None = None, signals: list[str] | None = None, slow_mode_s: int | None = None, title: str | None = None, topic: str | None = None) -> Room:
        """Changes a room's title, topic, picture or settings."""
        return self._call("set_room", "PATCH", "/v1/rooms/{room}", locals())

    def set_sections(self, *, sections: list[RoomSection], version: int) -> Sections:
        """Replaces the caller's sections. All devices of the caller receive the push `sections`."""
        return self._call("set_sections", "PUT", "/v1/me/sections", locals())

    def sign_up(self, *, password: str, user: str, device: str | None = None, display_name: str | None = None, invitation: str | None = None) -> LoggedIn:
        """Creates an account and logs in."""
        return self._call("sign_up", "POST", "/v1/users", locals())

    def sign_up_invitations(self) -> SignUpInvitations:
        """Lists the valid sign-up invitations, oldest first."""
        return self._call("sign_up_invitations", "GET", "/v1/sign-up/invitations", locals())

    def sign_up_policy(self, *, invitation: str | None = None) -> SignUpPolicyInfo:
        """Returns who may sign up here, and checks an invitation."""
        return self._call("sign_up_policy", "GET", "/v1/sign-up", locals())

    def signal(self, room: str, *, kind: str, count: int | None = None) -> Empty:
        """Sends taps of one kind to an open room, such as hearts."""
        return self._call("signal", "POST", "/v1/rooms/{room}/signals", locals())

    def staff(self) -> Staff:
        """Lists the staff of the cluster."""
        return self._call("staff", "GET", "/v1/staff", locals())

    def stream_ticket(self) -> StreamTicket:
        """Creates a ticket that opens an event stream (`GET /v1/stream`) without a token."""
        return self._call("stream_ticket", "POST", "/v1/stream-tickets", locals())

    def subscribe(self, *, type: DeviceType, address: str | None = None, auth: str | None = None, closes: bool | None = None, endpoint: str | None = None, language: Language | None = None, p256dh: str | None = None, token: str | None = None) -> Empty:
        """Subscribes this device to notifications."""
        return self._call("subscribe", "POST", "/v1/me/push", locals())

    def suspend(self, user: str, *, for_ms: int | None = None, reason: str | None = None) -> Empty:
        """Suspends a user from the whole cluster."""
        return self._call("suspend", "POST", "/v1/suspensions/{user}", locals())

    def suspensions(self, *, limit: int | None = None, next: str | None = None) -> Suspensions:
        """Lists the suspended users, ordered by user id."""
        return self._call("suspensions", "GET", "/v1/suspensions", locals())

    def test_mail(self, *, address: str) -> MailTested:
        """Sends a test mail from this node, and waits up to 8 seconds for the SMTP server's reply."""
        return self._call("test_mail", "POST", "/v1/community/test-mail", locals())

    def thread(self, room: str, seq: int, *, after: int | None = None, before: int | None = None, limit: int | None = None) -> Page:
        """Returns a page of the replies in a thread. Paging works as in `history`."""
        return self._call("thread", "GET", "/v1/rooms/{room}/messages/{seq}/thread", locals())

    def threads(self, *, limit: int | None = None, next: str | None = None) -> FollowedThreads:
        """Lists the threads that the caller follows, in all rooms."""
        return self._call("threads", "GET", "/v1/me/threads", locals())

    def tunables(self) -> TunedSettings:
        """Returns the settings that can be changed while the cluster runs, and who changed them."""
        return self._call("tunables", "GET", "/v1/tunables", locals())

    def tune(self, *, name: str, value: int) -> TunedSettings:
        """Changes a setting on all nodes."""
        return self._call("tune", "PATCH", "/v1/tunables", locals())

    def typing(self, room: str, *, on: bool) -> Empty:
        """Reports that the caller is typing in a room, or has stopped."""
        return self._call("typing", "POST", "/v1/rooms/{room}/typing", locals())

    def unarchive(self, room: str) -> Room:
        """Unarchives a room."""
        return self._call("unarchive", "POST", "/v1/rooms/{room}/unarchive", locals())

    def unarchive_any_room(self, room: str) -> Empty:
        """Unarchives any group or open room."""
        return self._call("unarchive_any_room", "POST", "/v1/all-rooms/{room}/unarchive", locals())

    def unban(self, room: str, user: str) -> Empty:
        """Lifts a user's ban from a room."""
        return self._call("unban", "DELETE", "/v1/rooms/{room}/bans/{user}", locals())

    def unblock(self, user: str) -> Empty:
        """Unblocks a user."""
        return self._call("unblock", "DELETE", "/v1/me/blocks/{user}", locals())

    def unfollow_thread(self, room: str, seq: int) -> ReadMark:
        """Unfollows the thread under a message, and marks it as read."""
        return self._call("unfollow_thread", "DELETE", "/v1/rooms/{room}/messages/{seq}/follow", locals())

    def unmute(self, room: str, user: str) -> Empty:
        """Unmutes a member."""
        return self._call("unmute", "DELETE", "/v1/rooms/{room}/mutes/{user}", locals())

    def unread(self) -> Unread:
        """Returns the caller's unread counts, added up over all joined rooms."""
        return self._call("unread", "GET", "/v1/me/unread", locals())

    def unsave_message(self, room: str, seq: int) -> Empty:
        """Removes a message from the caller's saved messages."""
        return self._call("unsave_message", "DELETE", "/v1/me/saved/{room}/{seq}", locals())

    def unsubscribe(self) -> Empty:
        """Unsubscribes this device from notifications."""
        return self._call("unsubscribe", "DELETE", "/v1/me/push", locals())

    def vote(self, room: str, seq: int, *, answers: list[int]) -> Sent:
        """Sets the caller's vote in a poll."""
        return self._call("vote", "POST", "/v1/rooms/{room}/messages/{seq}/votes", locals())

    def web_preview(self, room: str, seq: int, *, link: str) -> WebPreview:
        """Returns a preview of a web page that a message links to."""
        return self._call("web_preview", "GET", "/v1/rooms/{room}/messages/{seq}/web-preview", locals())

    def webhooks(self, room: str) -> Webhooks:
        """Lists the webhooks of a room, without their secrets."""
        return self._call("webhooks", "GET", "/v1/rooms/{room}/webhooks", locals())
