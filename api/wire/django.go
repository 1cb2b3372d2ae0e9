package wire

import (
	"fmt"
	"hash/crc32"
	"regexp"
)

// djangoResult matches the id of a result of django.tasks: a generated transaction id, a checksum of its queue and, if the
// task has a key function, its partition.
var djangoResult = regexp.MustCompile(`^([0-9a-f]{8}-[0-9a-f]{4}-[78][0-9a-f]{3}-[0-9a-f]{4}-[0-9a-f]{12})-([0-9a-f]{4})(?:\.[\w~]{1,16})?$`)

// DjangoTransactionID returns the transaction id in the id that Django logs for a task, or "" if id is not one. Without a
// queue, it checks only the form.
func DjangoTransactionID(queue, id string) string {
	parts := djangoResult.FindStringSubmatch(id)
	if parts == nil || queue != "" && parts[2] != fmt.Sprintf("%04x", crc32.ChecksumIEEE([]byte(queue))&0xffff) {
		return ""
	}
	return parts[1]
}
