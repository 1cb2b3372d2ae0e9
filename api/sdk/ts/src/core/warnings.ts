const MAX_REMEMBERED = 1000;
const emitted = new Set<string>();

/** Emits a process warning, unless this text has been emitted before. */
export function warnOnce(text: string): void {
  if (emitted.has(text)) return;
  if (emitted.size === MAX_REMEMBERED) emitted.clear();
  emitted.add(text);
  process.emitWarning(text, 'RegentWarning');
}
