import { regent } from '../../../../tasks';

const serveConsole = regent.consoleRoute('/admin/jobs');

// The console gives full access. Replace this check with your application's own.
async function handle(request: Request): Promise<Response> {
  const password = process.env.ADMIN_PASSWORD;
  if (password && request.headers.get('authorization') === `Basic ${btoa(`admin:${password}`)}`) return serveConsole(request);
  return new Response('Unauthorized', { status: 401, headers: { 'WWW-Authenticate': 'Basic realm="jobs"' } });
}

export { handle as GET, handle as POST };
