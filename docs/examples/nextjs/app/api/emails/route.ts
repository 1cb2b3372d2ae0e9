import { sendEmail } from '../../../tasks';

export async function POST(request: Request): Promise<Response> {
  const { to } = (await request.json()) as { to: string };
  const job = await sendEmail.enqueue({ to });
  return Response.json(await job.status());
}
