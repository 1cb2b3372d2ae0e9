import type { ConsumeOptions } from './consumer.js';

type Logger = NonNullable<ConsumeOptions['logger']>;

/** pino puts this symbol on each of its loggers. */
const PINO = Symbol.for('pino.serializers');

/** Writes a line at a level, or as a warning if the logger lacks that level. */
export function log(logger: Logger, level: 'warn' | 'error', text: string, ...error: [unknown?]): void {
  const levels = logger as Record<typeof level, (...values: unknown[]) => void>;
  const method = typeof levels[level] === 'function' ? level : 'warn';
  // pino takes an error before the text, and would drop one that follows it.
  if (error.length > 0 && PINO in logger) levels[method]({ err: error[0] }, text);
  else levels[method](text, ...error);
}
