// The kafkajs client. clients_test.go describes its arguments and output.
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { argv, env, stdout } from 'node:process';

// Unlike import, require searches NODE_PATH.
const { Kafka, CompressionTypes, Partitioners, logLevel } = createRequire(import.meta.url)('kafkajs');
const [command, topic, count] = argv.slice(2);
const kafka = new Kafka({
  brokers: [env.BROKER],
  sasl: { mechanism: 'plain', username: 'any', password: env.API_KEY },
  connectionTimeout: 60_000,
  logLevel: logLevel.NOTHING,
});

if (command === 'produce') {
  const admin = kafka.admin();
  await admin.connect();
  const configEntries = [{ name: 'max.message.bytes', value: '1900' }];
  await admin.createTopics({ topics: [{ topic, numPartitions: 5, configEntries }] });
  stdout.write(`${(await admin.fetchTopicMetadata({ topics: [topic] })).topics[0].partitions.length}\n`);
  await admin.disconnect();
  const producer = kafka.producer({ idempotent: true, createPartitioner: Partitioners.DefaultPartitioner });
  await producer.connect();
  const rows = readFileSync(0, 'utf8').trim().split('\n').map((line) => line.split(' '));
  for (const [codec, compression] of [['none', CompressionTypes.None], ['gzip', CompressionTypes.GZIP]]) {
    const messages = rows.filter((row) => row[0] === codec).map(([, key, value]) => ({ key, value }));
    await producer.send({ topic, compression, messages });
  }
  await producer.disconnect();
} else {
  const consumer = kafka.consumer({ groupId: topic, maxWaitTimeInMs: 100 });
  await consumer.connect();
  await consumer.subscribe({ topic, fromBeginning: true });
  let left = Number(count);
  await new Promise((resolve, reject) => {
    consumer.on(consumer.events.CRASH, (event) => reject(event.payload.error));
    const eachMessage = async ({ partition, message }) => {
      stdout.write(`${partition} ${message.offset} ${message.key} ${message.value}\n`);
      await consumer.commitOffsets([{ topic, partition, offset: String(Number(message.offset) + 1) }]);
      if (--left === 0) resolve();
    };
    consumer.run({ autoCommit: false, eachMessage }).catch(reject);
  });
  await consumer.disconnect();
}
