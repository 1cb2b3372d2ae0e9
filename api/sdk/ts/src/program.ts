import { realpathSync } from 'node:fs';
import { createRequire } from 'node:module';
import { resolve } from 'node:path';

const PACKAGE = `regent-server-${process.platform}-${process.arch}`;

/** What to do if the program cannot be run. */
export const ADVICE = `install the package ${PACKAGE}, put regent on the PATH, or set REGENT_BIN`;

/** Returns the first of: the argument, REGENT_BIN, the program of this platform's package, and regent on the PATH. */
export function findProgram(given: string | undefined): string {
  const program = given || process.env.REGENT_BIN || packaged() || 'regent';
  // A restart must find the same file after the application has changed its directory.
  return program.includes('/') ? resolve(program) : program;
}

/**
 * Looks for the package as the main script would, and then from the working directory. The location of this module is
 * not used, because bundlers move it and CommonJS has no import.meta.
 */
function packaged(): string | undefined {
  for (const from of [() => realpathSync(process.argv[1]), () => resolve('index.js')]) {
    try {
      return createRequire(from()).resolve(`${PACKAGE}/bin/regent`);
    } catch {
      // There is no main script, or it does not have the package.
    }
  }
  return undefined;
}
