/** Helpers for an application's tests, with any test runner. This module is regent-client/testing. */
export { capture, type Capture, type CapturedJob } from './testing/capture.js';
export { drain, drainBatch, type DrainOptions } from './testing/drain.js';
export { message } from './tasks/unleased-message.js';
export { assertNotPushed, assertPushed, pushed, type PushedMessage } from './testing/pushed.js';
export { redirect, type Redirection } from './testing/redirect.js';
export { Server, type ServerOptions } from './testing/server.js';
