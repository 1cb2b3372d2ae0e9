// The client @platformatic/kafka. clients_test.go describes its arguments and output.
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { argv, env, stdout } from 'node:process';

// Unlike import, require searches NODE_PATH.
const kafka = await import(createRequire(import.meta.url).resolve('@platformatic/kafka'));
const [command, topic, count] = argv.slice(2);
const common = {
  clientId: 'platformatic',
  bootstrapBrokers: [env.BROKER],
  sasl: { mechanism: 'PLAIN', username: 'any', password: env.API_KEY },
  connectTimeout: 60_000,
};

if (command === 'produce') {
  const admin = new kafka.Admin(common);
  const configs = [{ name: 'max.message.bytes', value: '1900' }];
  const [created] = await admin.createTopics({ topics: [topic], partitions: 5, configs });
  stdout.write(`${created.partitions}\n`);
  await admin.close();
  const partitioner = kafka.compatibilityPartitioner; // the default one disagrees with the Java client for half of all keys
  const producer = new kafka.Producer({ ...common, idempotent: true, partitioner, serializers: kafka.stringSerializers });
  const rows = readFileSync(0, 'utf8').trim().split('\n').map((line) => line.split(' '));
  for (const compression of new Set(rows.map((row) => row[0]))) {
    const messages = rows.filter((row) => row[0] === compression).map(([, key, value]) => ({ topic, key, value }));
    await producer.send({ compression, messages });
  }
  await producer.close();
} else {
  const consumer = new kafka.Consumer({ ...common, groupId: topic, deserializers: kafka.stringDeserializers });
  const stream = await consumer.consume({ topics: [topic], mode: 'committed', fallbackMode: 'earliest', autocommit: false, maxWaitTime: 100 });
  let left = Number(count);
  for await (const message of stream) {
    stdout.write(`${message.partition} ${message.offset} ${message.key} ${message.value}\n`);
    await message.commit();
    if (--left === 0) break;
  }
  await consumer.close(true);
}
