import { Regent } from 'regent-client';

export const regent = Regent.embed(process.env.DATABASE_URL, { migrate: true });

export const sendEmail = regent.task('emails', { retryLimit: 5 }, async (email: { to: string }) => {
  console.log(`sending to ${email.to}`);
  await new Promise((resolve) => setTimeout(resolve, 1000)); // in place of a mail server
  return `sent to ${email.to}`;
});
