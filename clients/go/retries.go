package store

// reaction is what the client does after an error.
type reaction string

const (
	reactMove    reaction = "move"    // Try again, on another connection.
	reactRetry   reaction = "retry"   // Try again after a delay.
	reactRenewed reaction = "renewed" // Try again if the credential has been replaced.
	reactWait    reaction = "wait"    // Try again after a delay if the credential can be replaced.
	reactFail    reaction = "fail"
)

// workKind selects a column of the table of retries.
type workKind int

const (
	kindCall         workKind = iota // Also a stream that has not yet delivered its initial state.
	kindWatch                        // Also an observer, a wait for a lock, and the renewal of a lease.
	kindSubscription                 // An application may never notice its end, so it outlasts a lost permission.
)

// retries is the table that all clients share: clients/cases/retries.tsv. Any other code fails.
var retries = map[Code][3]reaction{
	ErrUnreachable:         {reactMove, reactMove, reactMove},
	codeConnectionLost:     {reactMove, reactMove, reactMove},
	codeDeadline:           {reactMove, reactMove, reactMove},
	ErrOutcomeUnknown:      {reactMove, reactMove, reactMove},
	"NO_LEADER":            {reactMove, reactMove, reactMove},
	"NOT_READY":            {reactMove, reactMove, reactMove},
	"REVISION_NOT_REACHED": {reactMove, reactMove, reactMove},
	codeOverloaded:         {reactMove, reactMove, reactMove},
	"QUOTA_RATE":           {reactRetry, reactRetry, reactRetry},
	"LOGIN_SLOWED":         {reactRetry, reactRetry, reactRetry},
	"MEMBERSHIP_BUSY":      {reactRetry, reactRetry, reactRetry},
	"LEARNER_NOT_READY":    {reactRetry, reactRetry, reactRetry},
	ErrUnauthenticated:     {reactRenewed, reactWait, reactWait},
	codeInternal:           {reactFail, reactRetry, reactRetry},
	codeCanceled:           {reactFail, reactRetry, reactRetry},
	"PROVIDER_UNAVAILABLE": {reactFail, reactRetry, reactRetry},
	ErrPermissionDenied:    {reactFail, reactFail, reactRetry},
	"QUOTA_EXCEEDED":       {reactFail, reactFail, reactRetry},
}

func (c Code) reaction(kind workKind) reaction {
	if row, ok := retries[c]; ok {
		return row[kind]
	}
	return reactFail
}

// memberFault reports whether another member might serve the same request.
func (c Code) memberFault() bool { return c.reaction(kindCall) == reactMove }

// retries reports whether work goes on after an error, even if the credential has not been replaced.
func (c *Client) retries(kind workKind, code Code) bool {
	reaction := code.reaction(kind)
	return reaction == reactMove || reaction == reactRetry || reaction == reactWait && c.links.credentialCanChange()
}

// transient reports whether the renewal or release of a lease or registration goes on after err.
func (c *Client) transient(err error) bool { return c.retries(kindWatch, translate(err, true).Code) }
