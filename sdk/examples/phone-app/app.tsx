// Which screen is shown: the login, the list of rooms, or a conversation.

import { useConnection, useRooms } from 'madang/react';
import { useEffect, useState } from 'react';
import { BackHandler, KeyboardAvoidingView, Platform, Text, View } from 'react-native';
import { SafeAreaProvider, SafeAreaView } from 'react-native-safe-area-context';
import { Conversation } from './conversation';
import { useNotifications } from './notifications';
import { Rooms } from './rooms';
import { client, enter, resume } from './session';
import { Button, Input, styles, useAction } from './ui';

const resumed = resume();

export function App() {
  const [hasStarted, setStarted] = useState(false);
  useEffect(() => void resumed.finally(() => setStarted(true)), []);
  // `client.user` changes only together with one of these.
  useConnection(client);
  useRooms(client);
  return (
    <SafeAreaProvider>
      <SafeAreaView style={styles.screen}>
        <KeyboardAvoidingView style={styles.fill} behavior="padding">
          {client.user ? <Chat key={client.user} /> : hasStarted && <Login />}
        </KeyboardAvoidingView>
      </SafeAreaView>
    </SafeAreaProvider>
  );
}

function Chat() {
  const [room, setRoom] = useState<string | null>(null);
  const connection = useConnection(client);
  useNotifications(client.user, setRoom);
  useEffect(() => {
    if (room === null || Platform.OS !== 'android') return;
    const back = BackHandler.addEventListener('hardwareBackPress', () => {
      setRoom(null);
      return true;
    });
    return () => back.remove();
  }, [room]);
  return (
    <>
      {connection.state !== 'online' && (
        <Text style={styles.banner}>{connection.state === 'closed' ? connection.error.message : 'Connecting…'}</Text>
      )}
      {room ? <Conversation key={room} room={room} onBack={() => setRoom(null)} /> : <Rooms onOpen={setRoom} />}
    </>
  );
}

function Login() {
  const [user, setUser] = useState('');
  const [password, setPassword] = useState('');
  const { run, error, isBusy } = useAction();
  const submit = (how: 'logIn' | 'signUp') => () => run(() => enter(how, user.trim(), password));
  return (
    <View style={styles.login}>
      <Text style={styles.brand}>madang</Text>
      <Input placeholder="User" autoCapitalize="none" onChangeText={setUser} />
      <Input placeholder="Password" secureTextEntry onChangeText={setPassword} />
      {error && <Text style={styles.error}>{error}</Text>}
      <Button title="Log in" isMain disabled={isBusy} onPress={submit('logIn')} />
      <Button title="Sign up" disabled={isBusy} onPress={submit('signUp')} />
    </View>
  );
}
