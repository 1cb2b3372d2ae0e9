import { defaultTextMapSetter, type Context, type TextMapPropagator } from '@opentelemetry/api';
import { errorText } from './core/errors.js';
import type { Outgoing } from './core/middleware.js';
import type { MessageHeaders } from './core/types.js';

/** The server's limits for one message. */
const MAX_HEADERS = 128;
const MAX_HEADER_BYTES = 16_384;

/** Adds a trace context to headers, but never so that the server would reject them. */
export class Injector {
  private warned = false;

  constructor(
    private readonly propagator: TextMapPropagator,
    private readonly logger: { warn(text: string): void },
  ) {}

  inject(context: Context, messages: Outgoing[]): void {
    const fields: MessageHeaders = {};
    try {
      this.propagator.inject(context, fields, defaultTextMapSetter);
    } catch (error) {
      this.warn(`the propagator failed: ${errorText(error)}`); // for example, for baggage that is not valid Unicode
    }
    if (Object.keys(fields).length === 0) return;
    const choices = [fields, without(fields, 'baggage'), without(fields, 'baggage', 'tracestate')];
    for (const message of messages) {
      const added = choices.find((choice) => withinLimits({ ...message.headers, ...choice }));
      if (added !== fields) this.warn(`a message can have at most ${MAX_HEADERS} headers of ${MAX_HEADER_BYTES} bytes in all`);
      Object.assign(message.headers, added);
    }
  }

  private warn(reason: string): void {
    if (this.warned) return;
    this.warned = true;
    this.logger.warn(`regent: trace context or baggage left out, which is logged only once: ${reason}`);
  }
}

function without(headers: MessageHeaders, ...names: string[]): MessageHeaders {
  return Object.fromEntries(Object.entries(headers).filter(([name]) => !names.includes(name)));
}

function withinLimits(headers: MessageHeaders): boolean {
  const entries = Object.entries(headers);
  return entries.length <= MAX_HEADERS && Buffer.byteLength(entries.flat().join('')) <= MAX_HEADER_BYTES;
}
