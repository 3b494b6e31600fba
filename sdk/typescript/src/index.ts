// The package `madang`. Start with `Client`.

export type * from './api.js';
export { type Answer, type AnswerOptions, answerMessages } from './assistant.js';
export { BaseClient } from './base-client.js';
export type { BaseClientEvents, PagedOperation, RequestOptions, Sendable, Session } from './base-types.js';
export { Client, type ClientEvents } from './client.js';
export type { CallOptions } from './connection/calls.js';
export type { ConnectionState, RenewToken } from './connection/connection.js';
export type { WebSocketClass, WebSocketLike } from './connection/socket.js';
export type { Enrolment } from './enrolment.js';
export { MadangError } from './errors.js';
export { LiveTexts, type LiveTextsOptions, withPart } from './live-text.js';
export type { ClientOptions } from './options.js';
export { indexedDbStorage } from './outbox/indexed-db.js';
export type { UnsentMessage } from './outbox/outbox.js';
export type { SendFailure } from './outbox/sender.js';
export type { Delivered, OutboxStorage } from './outbox/storage.js';
export { applyToMessage, type MessageEvent, withOwnVote } from './rooms/messages.js';
export { countNotRead } from './rooms/not-read.js';
export { applyToRoom, lastInRoom, mergeRoom, type RoomList, type RoomListStatus } from './rooms/room-list.js';
export type { Skipped } from './rooms/room-logs.js';
export type { Timeline, TimelineEvents } from './rooms/timeline.js';
export { roomReadSeq } from './rooms/unread.js';
export type { Streamed, StreamOptions } from './stream.js';
export type { UploadOptions } from './upload.js';
