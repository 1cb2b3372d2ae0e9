-- +goose Up

-- There is no unique key, so that concurrent first pops do not wait for each other. Duplicates are harmless.
CREATE TABLE queen.label_subscriptions (
    id uuid DEFAULT gen_random_uuid() NOT NULL,
    tenant_id uuid NOT NULL,
    consumer_group text COLLATE "C" NOT NULL,
    namespace text COLLATE "C" NOT NULL, -- empty for any
    task text COLLATE "C" NOT NULL,      -- empty for any
    subscription_mode text NOT NULL,
    subscription_timestamp timestamptz NOT NULL,
    conflation boolean NOT NULL,
    subscribed_at timestamptz DEFAULT clock_timestamp() NOT NULL,
    CONSTRAINT label_subscriptions_pkey PRIMARY KEY (id)
);
CREATE INDEX label_subscriptions_consumer_group_idx ON queen.label_subscriptions (tenant_id, consumer_group);
COMMENT ON TABLE queen.label_subscriptions IS
'Groups that have popped by labels. They are registered on each queue that is created with those labels or gets them.';

CREATE TABLE queen.former_subscriptions (
    tenant_id uuid NOT NULL,
    queue text COLLATE "C" NOT NULL,
    consumer_group text COLLATE "C" NOT NULL,
    deleted_queue_id uuid NOT NULL,
    expires_at timestamptz NOT NULL,
    CONSTRAINT former_subscriptions_pkey PRIMARY KEY (tenant_id, queue, consumer_group, deleted_queue_id)
);
COMMENT ON TABLE queen.former_subscriptions IS
'Groups that were consuming a queue when it was deleted. If they return in time, they start at the first message of '
'the next queue with that name.';
