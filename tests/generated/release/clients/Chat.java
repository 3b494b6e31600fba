// Does what chat.go does, with the Java client.

import java.util.Arrays;
import java.util.List;
import org.openapitools.client.ApiClient;
import org.openapitools.client.api.*;
import org.openapitools.client.model.*;

public class Chat {
  static ApiClient clientOf(String url, String token) {
    var client = new ApiClient();
    client.updateBaseUri(url);
    return client.setRequestInterceptor(request -> request.header("Authorization", "Bearer " + token));
  }

  static void say(Object value) throws Exception {
    System.out.write(new ApiClient().getObjectMapper().writeValueAsBytes(value));
    System.out.println();
  }

  public static void main(String[] args) throws Exception {
    String url = args[0], password = args[1], laterUrl = args[2], token = args[3];

    var anybody = new ApiClient();
    anybody.updateBaseUri(url);
    var me = clientOf(url, new AccountsApi(anybody).signUp(new SignUpRequest().user("duke").password(password)).getToken());
    var room = new RoomsApi(me).createRoom(new CreateRoomRequest().kind(RoomKind.OPEN).title("마당"), null).getRoom();
    var picture = new Content().type("image").url("https://example.org/a.png");
    new MessagesApi(me).send(room, new SendRequest().cid("c1").text("봐요").content(picture), null, null);
    for (var event : history(me, room)) {
      if (event.getKind().equals("message")) say(List.of(event.getUser(), event.getText(), event.getContent().getUrl()));
    }

    for (var prepared : Arrays.copyOfRange(args, 4, args.length)) say(history(clientOf(url, token), prepared));

    for (var push : new ConnectingApi(clientOf(laterUrl, token)).poll(null, null).getPushes()) {
      if (push.getEvent() != null) say(List.of(push.getEvent().getSeq(), push.getEvent().getKind()));
    }
  }

  static List<Event> history(ApiClient client, String room) throws Exception {
    return new MessagesApi(client).history(room, null, null, null, null, null, null, 200, null).getEvents();
  }
}
