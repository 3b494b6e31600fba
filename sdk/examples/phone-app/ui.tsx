// What the screens share.

import type { Room } from 'madang';
import { useState } from 'react';
import { Pressable, StyleSheet, Text, TextInput, type TextInputProps } from 'react-native';

export const titleOf = (room: Room | undefined) => room?.peer?.display_name ?? room?.title ?? '';

/** Runs what a button does, and keeps why it has failed. */
export function useAction() {
  const [state, setState] = useState<{ isBusy: boolean; error?: string }>({ isBusy: false });
  function run(work: () => Promise<unknown>): void {
    setState({ isBusy: true });
    work().then(
      () => setState({ isBusy: false }),
      (error: Error) => setState({ isBusy: false, error: error.message }),
    );
  }
  return { ...state, run };
}

export function Button(props: { title: string; isMain?: boolean; disabled?: boolean; onPress(): void }) {
  const { title, isMain, ...rest } = props;
  return (
    <Pressable role="button" style={[styles.button, isMain && styles.main, rest.disabled && styles.dimmed]} {...rest}>
      <Text style={[styles.name, { color: isMain ? 'white' : ACCENT }]}>{title}</Text>
    </Pressable>
  );
}

export const Input = ({ style, ...rest }: TextInputProps) => (
  <TextInput style={[styles.input, style]} placeholderTextColor="#6b757f" aria-label={rest.placeholder} {...rest} />
);

const [ACCENT, GREY] = ['#1f6f54', '#eef0f2'];

export const styles = StyleSheet.create({
  screen: { flex: 1, backgroundColor: 'white' },
  fill: { flex: 1, minWidth: 0 },
  login: { flex: 1, justifyContent: 'center', gap: 12, padding: 24 },
  brand: { fontSize: 32, fontWeight: '700', textAlign: 'center', color: ACCENT, marginBottom: 12 },
  bar: { flexDirection: 'row', alignItems: 'center', gap: 8, padding: 8 },
  title: { flex: 1, fontSize: 20, fontWeight: '700', paddingHorizontal: 8 },
  row: { flexDirection: 'row', alignItems: 'center', gap: 8, padding: 16, borderTopWidth: 1, borderColor: GREY },
  name: { fontSize: 16, fontWeight: '600' },
  text: { fontSize: 16 },
  faint: { color: '#5c6670' },
  note: { color: '#5c6670', textAlign: 'center', padding: 24 },
  error: { color: '#b3261e', paddingHorizontal: 16 },
  banner: { backgroundColor: '#fff3cd', textAlign: 'center', padding: 6 },
  badge: { color: 'white', backgroundColor: ACCENT, borderRadius: 11, lineHeight: 22, paddingHorizontal: 7 },
  input: { minHeight: 44, paddingHorizontal: 12, borderRadius: 10, fontSize: 16, backgroundColor: GREY },
  button: { minHeight: 44, paddingHorizontal: 12, borderRadius: 10, alignItems: 'center', justifyContent: 'center' },
  main: { backgroundColor: ACCENT },
  bubble: { alignSelf: 'flex-start', maxWidth: '80%', margin: 4, padding: 10, borderRadius: 14, backgroundColor: GREY },
  own: { alignSelf: 'flex-end', backgroundColor: '#d5f0e4' },
  dimmed: { opacity: 0.5 },
  photo: { width: 220, height: 165, borderRadius: 8, backgroundColor: '#d9dde1' },
});
