import { realpathSync } from 'node:fs';
import { createRequire } from 'node:module';
import { resolve } from 'node:path';

const PACKAGE = `regent-server-${process.platform}-${process.arch}`;

/** What to do if the program cannot be run. */
export const ADVICE = `install the package ${PACKAGE}, put regent on the PATH, or set REGENT_BIN; ` +
  `for a bundle, run cp node_modules/${PACKAGE}/bin/regent BUNDLE_DIRECTORY/regent-server`;

/** Returns the first of: the argument, REGENT_BIN, the program of this platform's package, a bundle's copy of it, and regent on the PATH. */
export function findProgram(given: string | undefined): string {
  const program = given || process.env.REGENT_BIN || packaged() || 'regent';
  // A restart must find the same file after the application has changed its directory.
  return program.includes('/') ? resolve(program) : program;
}

/**
 * Looks for the package as the main script would, then from the working directory, and then for a bundle's copy. The
 * location of this module is not used, because bundlers move it and CommonJS has no import.meta.
 */
function packaged(): string | undefined {
  const main = () => realpathSync(process.argv[1]);
  const places = [
    () => createRequire(main()).resolve(`${PACKAGE}/bin/regent`),
    () => createRequire(resolve('index.js')).resolve(`${PACKAGE}/bin/regent`),
    // Next.js evaluates this expression during a build and copies the file to its standalone output, so keep its form.
    () => realpathSync(resolve(`node_modules/regent-server-${process.platform}-${process.arch}/bin/regent`)),
    () => realpathSync(resolve(main(), '../regent-server')),
  ];
  for (const find of places) {
    try {
      return find();
    } catch {
      // There is no main script, or no such file.
    }
  }
  return undefined;
}
