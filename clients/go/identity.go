package store

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"sync/atomic"

	pb "store.dev/store/storev1"
)

var notInProgramName = regexp.MustCompile(`[^\w.@-]`)

// defaultInstanceID is the id of a client's configuration subscriptions that are given none. It is $STORE_INSTANCE, or
// else the name of the first instance that the client has registered, or else a name of this process. The cluster finds
// the health of a subscriber by that id.
type defaultInstanceID struct {
	fixed     atomic.Pointer[string] // From the variable or the first registration; nil before.
	whenFixed context.Context        // Ends after fixed has been set.
	markFixed context.CancelFunc
}

func newDefaultInstanceID() *defaultInstanceID {
	d := &defaultInstanceID{}
	d.whenFixed, d.markFixed = context.WithCancel(context.Background())
	if id := os.Getenv("STORE_INSTANCE"); id != "" {
		d.fix(id)
	}
	return d
}

func (d *defaultInstanceID) fix(id string) {
	d.fixed.CompareAndSwap(nil, &id)
	d.markFixed()
}

func (d *defaultInstanceID) registered(ref *pb.InstanceRef) {
	d.fix(ref.Service + "/" + ref.Node + "/" + ref.Id)
}

func (d *defaultInstanceID) get() string {
	if id := d.fixed.Load(); id != nil {
		return *id
	}
	program, _ := os.Executable()
	// A bare process id could equal a port, which is a usual id of a registered instance.
	return fmt.Sprintf("%s/%s/pid-%d", notInProgramName.ReplaceAllString(filepath.Base(program), "-"), hostname(), os.Getpid())
}

// onChange calls f once the id differs from an earlier result of get, unless stop is called first.
func (d *defaultInstanceID) onChange(earlier string, f func()) (stop func() bool) {
	return context.AfterFunc(d.whenFixed, func() {
		if d.get() != earlier {
			f()
		}
	})
}
