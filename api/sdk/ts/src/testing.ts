/** Helpers for an application's tests, with any test runner. This module is regent-client/testing. */
export { drain, drainBatch, type DrainOptions } from './testing/drain.js';
export { message } from './testing/message.js';
export { assertNotPushed, assertPushed, pushed, type PushedMessage } from './testing/pushed.js';
export { Server, type ServerOptions } from './testing/server.js';
