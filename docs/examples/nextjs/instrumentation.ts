export async function register(): Promise<void> {
  if (process.env.NEXT_RUNTIME === 'nodejs' && process.env.RUN_WORKER !== 'false') {
    const { regent } = await import('./tasks');
    // Next.js exits at SIGTERM, so it must not see the signal before the running jobs have finished.
    regent.work({ holdSignals: true }).catch((error: unknown) => {
      console.error(error);
      process.exit(1);
    });
  }
}
