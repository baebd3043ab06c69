package store

import (
	"context"
	"fmt"

	pb "store.dev/store/storev1"
)

// Leader is the leader of an election, or the holder of a lock.
type Leader struct {
	Owner string
	Value []byte
	Token int64
}

// Observer reports the leader of an election.
type Observer struct {
	stream *resumable
	name   string
	latest chan *Leader

	// The last state that was reported. Only the stream's goroutine uses these fields.
	revision, token, valueRevision int64
}

// Observe observes an election or a lock.
func (c *Client) Observe(ctx context.Context, name string) (*Observer, error) {
	o := &Observer{stream: c.newResumable(kindWatch, fmt.Sprintf("observer of %.200q", name)), name: name, latest: make(chan *Leader, 1), token: -1}
	if err := o.stream.start(ctx, o.run); err != nil {
		return nil, err
	}
	return o, nil
}

// Next returns the current leader, or nil if there is none. After the first call, it waits for a change.
func (o *Observer) Next(ctx context.Context) (*Leader, error) {
	return receive(ctx, o.stream, o.latest)
}

// Stale reports whether the observer is not known to be current: the client has no connection, or its member is behind.
func (o *Observer) Stale() bool { return o.stream.stale() }

// Err returns nil while the observer runs, [ErrClosed] after Close, and otherwise the error that has ended it.
func (o *Observer) Err() error { return o.stream.err() }

// Close ends the observation.
func (o *Observer) Close() { o.stream.close() }

func (o *Observer) run(ctx context.Context) error {
	request := &pb.ObserveLockRequest{Namespace: o.stream.client.namespace, Name: o.name}
	if err := checkRequest(o.stream, request); err != nil {
		return err
	}
	messages, err := open(ctx, o.stream, func(ctx context.Context, a *attempt) (started[*pb.ObserveLockResponse], error) {
		stream, err := pb.NewLocksClient(a.link.waits).ObserveLock(ctx, request)
		if err != nil {
			return started[*pb.ObserveLockResponse]{}, translate(err, false)
		}
		return receiveFirst(stream)
	})
	if err != nil {
		return err
	}
	return messages.each(func(message *pb.ObserveLockResponse) error {
		switch revision := message.Header.GetRevision(); {
		case revision >= o.revision:
			o.revision = revision
			o.stream.caughtUp()
			o.report(message.Holder)
		case o.reported(message.Holder): // A new member may be behind, and sends no more if the leader stays.
			o.stream.caughtUp()
		}
		return nil
	})
}

func (o *Observer) reported(holder *pb.LockHolder) bool {
	return holder.GetToken() == o.token && holder.GetValueRevision() == o.valueRevision
}

func (o *Observer) report(holder *pb.LockHolder) {
	if o.reported(holder) {
		return
	}
	o.token, o.valueRevision = holder.GetToken(), holder.GetValueRevision()
	var leader *Leader
	if holder != nil {
		leader = &Leader{Owner: holder.Owner, Value: holder.Value, Token: holder.Token}
	}
	replace(o.latest, leader)
	o.stream.establish()
}
