package httpapi

import (
	"bytes"
	"fmt"

	"regent.local/regent/api/internal/encryption"
	"regent.local/regent/api/internal/ident"
	"regent.local/regent/api/internal/transact"
	"regent.local/regent/api/wire"
	"regent.local/regent/db"
)

// RenderRow returns a row as the routes of a server without keys do. If a row has two forms, the type of into chooses.
func RenderRow(row, into any) (_ []byte, err error) {
	keys := new(encryption.Keyring).For(ident.DefaultTenant)
	var response any
	switch row := row.(type) {
	case db.DeadLetterRow:
		return appendLetterWithOffset(nil, payloadView{Cipher: keys}, &deadLetter{DeadLetterRow: row}), nil
	case db.MessageRow:
		if string(row.Groups) == "null" { // a row of a list
			return appendBrowsed(nil, payloadView{Cipher: keys}, &browsedMessage{MessageRow: row}), nil
		}
		return renderDetail(keys, &browsedMessage{MessageRow: row}), nil
	case db.ScheduleRow:
		return renderSchedule(keys, row)
	case []db.ScheduleRow:
		response, err = schedulePageOf(row)
	case db.JobRowV2:
		response = jobOf(keys, row)
	case db.JobWaitRow:
		response = jobWaitOf(row)
	case db.ReplayRow:
		response = redriveResultOf(row)
	case db.StreamPartitionRow:
		response = streamPartitionOf(row)
	case db.TimerRow:
		response = timerOf(row)
	case db.TimerResultRow:
		response = timerResponse(row, into)
	default:
		err = fmt.Errorf("cannot convert a %T to a response", row)
	}
	var out bytes.Buffer
	if err == nil {
		err = writeJSON(&out, response)
	}
	return out.Bytes(), err
}

func timerResponse(row db.TimerResultRow, into any) any {
	if _, fired := into.(*wire.ScheduleFiring); fired {
		return firingOf(row)
	}
	result := transact.TimerResult(row, "")
	result.Reference = "" // the row lacks the partition
	return result
}
