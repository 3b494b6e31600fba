// Chats with the client that OpenAPI Generator has made, and prints what it has decoded, a line for each step.
// Takes the address of a node and a password, then the address of a later release, a token and rooms.
package main

import (
	"context"
	"encoding/json"
	"fmt"
	"os"

	madang "github.com/GIT_USER_ID/GIT_REPO_ID"
)

func clientOf(url string) *madang.APIClient {
	settings := madang.NewConfiguration()
	settings.Servers = madang.ServerConfigurations{{URL: url}}
	return madang.NewAPIClient(settings)
}

func as(token string) context.Context {
	return context.WithValue(context.Background(), madang.ContextAccessToken, token)
}

func done[Answer any](answer Answer, _ any, err error) Answer {
	if err != nil {
		panic(err)
	}
	return answer
}

func say(value any) {
	line, err := json.Marshal(value)
	if err != nil {
		panic(err)
	}
	fmt.Println(string(line))
}

func main() {
	url, password, laterURL, token, rooms := os.Args[1], os.Args[2], os.Args[3], os.Args[4], os.Args[5:]
	client := clientOf(url)

	signUp := madang.SignUpRequest{User: "gopher", Password: password}
	me := as(done(client.AccountsAPI.SignUp(context.Background()).SignUpRequest(signUp).Execute()).Token)
	create := madang.NewCreateRoomRequest(madang.ROOMKIND_OPEN)
	create.SetTitle("마당")
	room := done(client.RoomsAPI.CreateRoom(me).CreateRoomRequest(*create).Execute()).Room
	picture := madang.NewContent("image")
	picture.SetUrl("https://example.org/a.png")
	send := madang.NewSendRequestWithDefaults()
	send.SetCid("c1")
	send.SetText("봐요")
	send.SetContent(*picture)
	done(client.MessagesAPI.Send(me, room).SendRequest(*send).Execute())
	for _, event := range done(client.MessagesAPI.History(me, room).Execute()).Events {
		if event.Kind == "message" {
			say([]string{event.User, event.GetText(), event.Content.Get().GetUrl()})
		}
	}

	for _, room := range rooms {
		say(done(client.MessagesAPI.History(as(token), room).Limit(200).Execute()).Events)
	}

	for _, push := range done(clientOf(laterURL).ConnectingAPI.Poll(as(token)).Execute()).Pushes {
		if event := push.Event.Get(); event != nil {
			say([]any{event.Seq, event.Kind})
		}
	}
}
