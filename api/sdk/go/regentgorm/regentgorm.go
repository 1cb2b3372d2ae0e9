// Package regentgorm pushes, schedules and acknowledges inside a GORM transaction. It is a module of its own, so that
// other users of the client do not depend on GORM.
package regentgorm

import (
	"errors"

	"gorm.io/gorm"

	regent "regent.local/regent/api/sdk/go"
)

// ErrNoTransaction is the error of Within for a handle whose statements would each commit on their own.
var ErrNoTransaction = errors.New("the GORM handle is not in a transaction: pass the one that Transaction or Begin gives you")

// Within returns the operations of c inside the transaction of tx. That can be the handle of Transaction, of Begin or of
// a hook such as AfterCreate. c may be nil.
func Within(c *regent.Client, tx *gorm.DB) (*regent.DatabaseTransaction, error) {
	if tx.Error != nil {
		return nil, tx.Error
	}
	if tx.DryRun {
		return nil, errors.New("the GORM handle is in DryRun mode, but a push would be executed")
	}
	var handle any = tx.Statement.ConnPool
	// The QueryRowContext of this wrapper hides the error of an aborted transaction behind an unusable row.
	if prepared, ok := handle.(*gorm.PreparedStmtTX); ok {
		handle = prepared.Tx
	}
	transaction, ok := handle.(regent.SQLTransaction)
	if !ok {
		return nil, ErrNoTransaction
	}
	return regent.WithinSQL(c, transaction), nil
}
