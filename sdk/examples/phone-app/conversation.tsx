import * as ImagePicker from 'expo-image-picker';
import type { MessageEvent } from 'madang';
import { useFile, useProfile, useRoom, useSend, useTimeline } from 'madang/react';
import { useState } from 'react';
import { FlatList, Image, Text, View } from 'react-native';
import { client } from './session';
import { Button, Input, styles, titleOf, useAction } from './ui';

export function Conversation({ room, onBack }: { room: string; onBack(): void }) {
  const { messages, older, error: notRead } = useTimeline(client, room, { markRead: true });
  const { send, unsent, error: notSent } = useSend(client, room);
  const { run, error: notUploaded, isBusy } = useAction();
  const [text, setText] = useState('');
  const error = notUploaded ?? (notSent ?? notRead)?.message;
  // A message is in the timeline a moment before it leaves `unsent`.
  const waiting = unsent.filter(({ cid }) => !messages.some((message) => message.cid === cid));

  async function sendText() {
    setText('');
    // A text that was refused returns to the field.
    if (text.trim() !== '' && !(await send(text))) setText((typed) => text + typed);
  }

  async function sendPhoto() {
    const { assets } = await ImagePicker.launchImageLibraryAsync({
      quality: 0.8,
      // Otherwise an iPhone gives HEIC, of which the server makes no preview.
      preferredAssetRepresentationMode: ImagePicker.UIImagePickerPreferredAssetRepresentationMode.Compatible,
    });
    const [picked] = assets ?? [];
    if (picked === undefined) return;
    const { type, file } = await client.upload(room, picked);
    void send({ content: { type, file } });
  }

  return (
    <>
      <View style={styles.bar}>
        <Button title="‹ Chats" onPress={onBack} />
        <Text style={styles.title} numberOfLines={1}>
          {titleOf(useRoom(client, room))}
        </Text>
      </View>
      <FlatList
        inverted
        data={[...messages].reverse()}
        keyExtractor={({ seq }) => String(seq)}
        renderItem={({ item }) => <Message message={item} />}
        onEndReached={() => void older()}
        ListHeaderComponent={
          <View>
            {waiting.map(({ cid, text }) => (
              <View key={cid} style={[styles.bubble, styles.own, styles.dimmed]}>
                <Text style={styles.text}>{text || 'Photo'}</Text>
              </View>
            ))}
          </View>
        }
      />
      {error && <Text style={styles.error}>{error}</Text>}
      <View style={styles.bar}>
        <Button title={isBusy ? 'Sending…' : 'Photo'} disabled={isBusy} onPress={() => run(sendPhoto)} />
        <Input style={styles.fill} placeholder="Message" value={text} onChangeText={setText} />
        <Button title="Send" isMain onPress={sendText} />
      </View>
    </>
  );
}

function Message({ message }: { message: MessageEvent }) {
  const { user, text, content, deleted } = message;
  const isOwn = user === client.user;
  const { profile } = useProfile(client, isOwn ? null : user);
  const { url } = useFile(client, content?.type === 'image' ? message : null, { size: 'small' });
  const words = deleted ? '(deleted)' : text || (content && content.type !== 'image' ? `(${content.type})` : '');
  return (
    <View style={[styles.bubble, isOwn && styles.own]}>
      {!isOwn && <Text style={styles.faint}>{profile?.display_name ?? user}</Text>}
      {content?.type === 'image' && (
        <Image style={styles.photo} aria-label="Photo" source={url ? { uri: url } : undefined} />
      )}
      {words !== '' && <Text style={styles.text}>{words}</Text>}
    </View>
  );
}
