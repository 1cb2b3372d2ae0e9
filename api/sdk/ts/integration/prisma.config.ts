import { PrismaPg } from '@prisma/adapter-pg';
import { defineConfig } from 'prisma/config';

// With a driver adapter for migrations too, prisma generate downloads no engine. Prisma 7 has dropped this option.
export default defineConfig({
  schema: 'schema.prisma',
  experimental: { adapter: true },
  engine: 'js',
  adapter: () => Promise.resolve(new PrismaPg({ connectionString: process.env.DATABASE_URL })),
});
