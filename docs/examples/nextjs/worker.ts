import { regent } from './tasks';

await regent.work();
