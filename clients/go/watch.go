package store

import (
	"context"
	"fmt"
	"io"
	"strconv"

	"google.golang.org/protobuf/proto"

	pb "store.dev/store/storev1"
)

const (
	maxUpdateBytes = 256 << 20
	// Progress notifications keep the position of an idle watch ahead of compaction.
	progressIntervalMs = 5000
)

// WatchOptions are the options of [Client.Watch].
type WatchOptions struct {
	Prefix   bool  // Watches all keys that start with the key.
	Revision int64 // The first revision to deliver; 0 means the next one.
	Snapshot bool  // Starts with the current entries, and does so again instead of failing with ErrCompacted.
}

// Event is a change of a key. A deletion has only Key and ModRevision.
type Event struct {
	Entry
	Deleted bool
}

// WatchUpdate is either a complete snapshot or all events of one revision.
type WatchUpdate struct {
	Revision int64
	Events   []Event
	Snapshot bool // Entries replaces all that the watch has delivered before.
	Entries  []Entry
}

// Watch delivers changes in order, without gaps or duplicates. Each watch has a gRPC stream of its own, so flow control
// holds back only the watch that is not being read.
type Watch struct {
	stream  *resumable
	keys    *pb.KeySelector
	options WatchOptions
	updates chan WatchUpdate // Unbuffered, so that an error never overtakes an update.

	// Only the stream's goroutine uses these fields.
	next         int64 // The first revision that has not been delivered; 0 while it is unknown.
	needSnapshot bool
	partial      WatchUpdate // The part of a snapshot or revision that has arrived on the current stream.
	partialBytes int
}

// Watch watches a key or a prefix. It returns when the watch exists.
func (c *Client) Watch(ctx context.Context, key string, options WatchOptions) (*Watch, error) {
	if options.Revision < 0 || options.Snapshot && options.Revision != 0 {
		return nil, errorf(ErrInvalidArgument, "Revision: %d (expected: not negative, and 0 with Snapshot)", options.Revision)
	}
	w := &Watch{
		stream: c.newResumable(kindWatch, fmt.Sprintf("watch of %.200q", key)), keys: selectKey(key), options: options,
		updates: make(chan WatchUpdate), next: options.Revision, needSnapshot: options.Snapshot,
	}
	if options.Prefix {
		w.keys = selectPrefix(key)
	}
	if err := w.stream.start(ctx, w.run); err != nil {
		return nil, err
	}
	return w, nil
}

// Next waits for the next update. If ctx ends, the watch stays open and loses nothing. Any other error is permanent.
func (w *Watch) Next(ctx context.Context) (WatchUpdate, error) {
	return receive(ctx, w.stream, w.updates)
}

// Stale reports whether the watch is not known to be current: the client has no connection, or is catching up.
func (w *Watch) Stale() bool { return w.stream.stale() }

// Err returns nil while the watch runs, [ErrClosed] after Close, and otherwise the error that has ended it.
func (w *Watch) Err() error { return w.stream.err() }

// Close ends the watch.
func (w *Watch) Close() { w.stream.close() }

func (w *Watch) run(ctx context.Context) error {
	w.partial, w.partialBytes = WatchUpdate{}, 0
	create := &pb.WatchRequest{Request: &pb.WatchRequest_Create{Create: &pb.WatchCreate{
		Namespace: w.stream.client.namespace, Keys: w.keys, StartRevision: w.next, Snapshot: w.needSnapshot,
		ProgressIntervalMs: progressIntervalMs,
	}}}
	messages, err := open(ctx, w.stream, func(ctx context.Context, a *attempt) (messages started[*pb.WatchResponse], err error) {
		stream, err := pb.NewWatchClient(a.link.waits).Watch(ctx)
		if err != nil {
			return messages, translate(err, false)
		}
		if err := stream.Send(create); err != nil && err != io.EOF { // After io.EOF, Recv returns the status.
			return messages, err
		}
		if messages, err = receiveFirst(stream); err == nil && create.GetCreate().StartRevision != 0 {
			// The member responds to this once the watch has caught up. If it fails, Recv does too.
			_ = stream.Send(&pb.WatchRequest{Request: &pb.WatchRequest_Progress{Progress: &pb.WatchProgressRequest{}}})
		}
		return messages, err
	})
	if err != nil {
		return err
	}
	return messages.each(w.handle)
}

func (w *Watch) handle(message *pb.WatchResponse) error {
	switch {
	case message.Canceled != nil:
		return w.canceled(message.Canceled)
	case message.Created != nil:
		if w.next == 0 && !w.needSnapshot {
			w.next = message.Created.StartRevision
			w.stream.caughtUp()
		}
		w.stream.establish()
	case w.needSnapshot:
		w.partial.Entries = appendEntries(w.partial.Entries, message.SnapshotEntries)
		w.partialBytes += proto.Size(message)
		if message.SnapshotComplete {
			w.partial.Snapshot, w.partial.Revision, w.needSnapshot = true, message.Revision, false
			w.stream.caughtUp()
			w.flush()
		}
	case message.Progress:
		if len(w.partial.Events) == 0 {
			w.next = max(w.next, message.Revision+1)
			w.stream.caughtUp()
		}
	case message.Lagging == nil:
		w.addEvents(message)
	}
	if w.partialBytes > maxUpdateBytes {
		return errorf(codeResultTooLarge, "a snapshot or revision of the %s exceeds 256 MiB; watch fewer keys", w.stream.what)
	}
	return nil
}

func (w *Watch) addEvents(message *pb.WatchResponse) {
	for _, event := range message.Events {
		revision := event.Entry.GetModRevision()
		if revision < w.next {
			continue
		}
		if revision != w.partial.Revision {
			w.flush()
		}
		w.partial.Revision = revision
		w.partial.Events = append(w.partial.Events, Event{toEntry(event.Entry), event.Type == pb.Event_TYPE_DELETE})
		w.partialBytes += proto.Size(event)
	}
	if !message.Fragment {
		w.flush()
		w.next = max(w.next, message.Revision+1)
	}
}

// flush waits until the application has taken the assembled update, if there is one.
func (w *Watch) flush() {
	if (w.partial.Snapshot || len(w.partial.Events) > 0) && w.stream.ctx.Err() == nil {
		select {
		case w.updates <- w.partial:
			w.next = w.partial.Revision + 1
		case <-w.stream.ctx.Done():
		}
	}
	w.partial, w.partialBytes = WatchUpdate{}, 0
}

func (w *Watch) canceled(reason *pb.WatchCanceled) error {
	err := &Error{Code: Code(reason.Reason), Message: reason.Message}
	if err.Code == ErrCompacted {
		if w.options.Snapshot {
			w.next, w.needSnapshot = 0, true
			w.stream.current.Store(false)
			return errRestart
		}
		err.Details = map[string]string{"compact_revision": strconv.FormatInt(reason.CompactRevision, 10)}
	}
	return err
}
