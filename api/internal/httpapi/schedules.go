package httpapi

import (
	"bytes"
	"context"
	"encoding/json"
	"net/http"
	"time"

	"regent.local/regent/api/internal/auth"
	"regent.local/regent/api/internal/codec"
	"regent.local/regent/api/internal/encryption"
	"regent.local/regent/api/internal/transact"
	"regent.local/regent/api/wire"
	"regent.local/regent/db"
)

type scheduleHandler struct {
	*base
	committer *transact.Committer
	keyring   *encryption.Keyring
}

// SchedulePath holds the path parameters that name a schedule. Huma reads only exported embedded types.
type SchedulePath struct {
	Queue string `path:"queue" doc:"Name of the queue, which need not exist." example:"reports"`
	Name  string `path:"name" doc:"Name of the schedule within its queue, percent-encoded." example:"daily"`
}

func (p *SchedulePath) check() error {
	if invalid := checkNames(named{"queue", p.Queue}, named{"name", p.Name}); invalid != nil {
		return invalid
	}
	return nil
}

type setScheduleInput struct {
	SchedulePath
	RawBody []byte
}

type listSchedulesInput struct {
	Queue string `query:"queue" doc:"Only the schedules of this queue." example:"reports"`
	Paging
}

type cronTimesInput struct {
	Cron     string `query:"cron" required:"true" doc:"The expression." example:"0 6 * * mon-fri"`
	Timezone string `query:"timezone" doc:"An IANA name. Defaults to UTC." example:"Europe/Berlin"`
}

func (h *scheduleHandler) set(ctx context.Context, in *setScheduleInput) (*rawReply, error) {
	if err := in.check(); err != nil {
		return nil, err
	}
	args, err := h.committer.ParseSchedule(in.RawBody)
	if err != nil {
		return nil, err
	}
	args.Queue, args.Name, args.TenantID, args.ProducerSub = in.Queue, in.Name, auth.Tenant(ctx), auth.Subject(ctx)
	row, err := h.committer.SetSchedule(ctx, args)
	return h.withPayload(ctx, row, err)
}

func (h *scheduleHandler) get(ctx context.Context, in *SchedulePath) (*rawReply, error) {
	if err := in.check(); err != nil {
		return nil, err
	}
	rows, err := readValue(ctx, h.base, "schedules", func(ctx context.Context, q db.Querier) ([]db.ScheduleRow, error) {
		return q.GetSchedule(ctx, db.GetScheduleParams{Queue: in.Queue, Name: in.Name, TenantID: new(auth.Tenant(ctx))})
	})
	switch {
	case err != nil:
		return nil, err
	case len(rows) == 0:
		return nil, wire.NewError(http.StatusNotFound, "", "schedule not found")
	}
	return h.withPayload(ctx, rows[0], nil)
}

// setPaused returns the handler that pauses or resumes a schedule.
func (h *scheduleHandler) setPaused(paused bool) func(context.Context, *SchedulePath) (*rawReply, error) {
	return func(ctx context.Context, in *SchedulePath) (*rawReply, error) {
		if err := in.check(); err != nil {
			return nil, err
		}
		var row db.ScheduleRow
		err := h.pool.Write(ctx, func(ctx context.Context, q db.Querier) (err error) {
			row, err = q.PauseSchedule(ctx, db.PauseScheduleParams{Queue: in.Queue, Name: in.Name, Paused: paused, TenantID: new(auth.Tenant(ctx))})
			return err
		})
		return h.withPayload(ctx, row, err)
	}
}

// withPayload responds with the result of a call.
func (h *scheduleHandler) withPayload(ctx context.Context, row db.ScheduleRow, err error) (*rawReply, error) {
	var body []byte
	if err == nil {
		body, err = renderSchedule(h.keyring.For(auth.Tenant(ctx)), row)
	}
	if err != nil {
		return nil, h.fail(ctx, "schedules", err)
	}
	return &rawReply{ContentType: "application/json", Body: body}, nil
}

func (h *scheduleHandler) list(ctx context.Context, in *listSchedulesInput) (*typedReply[wire.SchedulePage], error) {
	if invalid := checkName("queue", in.Queue); invalid != nil {
		return nil, invalid
	}
	page, err := readValue(ctx, h.base, "schedules", func(ctx context.Context, q db.Querier) (page wire.SchedulePage, err error) {
		rows, err := q.ListSchedules(ctx, db.ListSchedulesParams{Queue: in.Queue, After: in.After, MaxRows: in.Limit, TenantID: new(auth.Tenant(ctx))})
		if err != nil {
			return page, err
		}
		return schedulePageOf(rows)
	})
	return &typedReply[wire.SchedulePage]{page}, err
}

func (h *scheduleHandler) fire(ctx context.Context, in *SchedulePath) (*typedReply[wire.ScheduleFiring], error) {
	if err := in.check(); err != nil {
		return nil, err
	}
	row, err := h.committer.FireSchedule(ctx, auth.Tenant(ctx), in.Queue, in.Name)
	if err != nil {
		return nil, h.fail(ctx, "schedules", err)
	}
	return &typedReply[wire.ScheduleFiring]{firingOf(row)}, nil
}

func (h *scheduleHandler) delete(ctx context.Context, in *SchedulePath) (*typedReply[wire.ScheduleDeletion], error) {
	if err := in.check(); err != nil {
		return nil, err
	}
	var reply typedReply[wire.ScheduleDeletion]
	err := h.pool.Write(ctx, func(ctx context.Context, q db.Querier) (err error) {
		reply.Body.Deleted, err = q.DeleteSchedule(ctx, db.DeleteScheduleParams{Queue: in.Queue, Name: in.Name, TenantID: new(auth.Tenant(ctx))})
		return err
	})
	if err != nil {
		return nil, h.fail(ctx, "schedules", err)
	}
	return &reply, nil
}

func (h *scheduleHandler) cronTimes(ctx context.Context, in *cronTimesInput) (*typedReply[wire.CronTimes], error) {
	if invalid := checkTexts(named{"cron", in.Cron}, named{"timezone", in.Timezone}); invalid != nil {
		return nil, invalid
	}
	times, err := readValue(ctx, h.base, "schedules", func(ctx context.Context, q db.Querier) ([]time.Time, error) {
		return q.CronTimes(ctx, in.Cron, codec.NilIfEmpty(in.Timezone))
	})
	return &typedReply[wire.CronTimes]{wire.CronTimes{Next: allInUTC(times)}}, err
}

func firingOf(row db.TimerResultRow) wire.ScheduleFiring {
	return wire.ScheduleFiring{MessageID: row.MessageID.String(), TransactionID: *row.TransactionID, ScheduledAt: row.DeliverAt.UTC()}
}

// renderSchedule appends the payload itself, which an encoder would reformat.
func renderSchedule(keys encryption.Cipher, row db.ScheduleRow) ([]byte, error) {
	var out bytes.Buffer
	schedule, err := ScheduleOf(row)
	if err == nil {
		err = writeJSON(&out, schedule)
	}
	body := append(bytes.TrimSuffix(out.Bytes(), []byte("}\n")), `,"payload":`...)
	return append(codec.AppendData(body, keys.Decrypt(string(row.Payload))), '}'), err
}

func schedulePageOf(rows []db.ScheduleRow) (page wire.SchedulePage, err error) {
	page.Schedules = make([]wire.PeriodicSchedule, len(rows))
	for i := 0; i < len(rows) && err == nil; i++ {
		page.Schedules[i], err = ScheduleOf(rows[i])
		page.Next = codec.Deref(rows[i].NextPage)
	}
	return page, err
}

// ScheduleOf converts a row, without its payload.
func ScheduleOf(row db.ScheduleRow) (s wire.PeriodicSchedule, err error) {
	s = wire.PeriodicSchedule{
		Status: codec.Deref(row.Status), Queue: row.Queue, Name: row.Name, Cron: row.Cron, Timezone: row.Timezone,
		Partition: row.Partition, CatchUp: row.CatchUp, Paused: row.Paused, Next: allInUTC(row.Next),
		LastFiredAt: inUTC(row.LastFiredAt), LastMissedAt: inUTC(row.LastMissedAt), LastError: row.LastError,
		Encrypted: row.Encrypted, ProducerSub: row.ProducerSub, CreatedAt: *inUTC(&row.CreatedAt), UpdatedAt: *inUTC(&row.UpdatedAt),
		Warnings: row.Warnings,
	}
	if row.Headers != nil {
		err = json.Unmarshal(row.Headers, &s.Headers)
	}
	return s, err
}

func allInUTC(times []time.Time) []time.Time {
	converted := make([]time.Time, len(times))
	for i, at := range times {
		converted[i] = at.UTC()
	}
	return converted
}
