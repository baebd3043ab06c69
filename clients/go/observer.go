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
	o := &Observer{stream: c.newResumable(fmt.Sprintf("observer of %.200q", name)), name: name, latest: make(chan *Leader, 1), token: -1}
	if err := o.stream.start(ctx, o.run); err != nil {
		return nil, err
	}
	return o, nil
}

// Next returns the current leader, or nil if there is none. After the first call, it waits for a change.
func (o *Observer) Next(ctx context.Context) (*Leader, error) {
	return receive(ctx, o.stream, o.latest)
}

// Close ends the observation.
func (o *Observer) Close() { o.stream.close() }

func (o *Observer) run(ctx context.Context, m *member, responded func()) error {
	request := &pb.ObserveLockRequest{Namespace: o.stream.client.namespace, Name: o.name}
	if err := checkRequest(o.stream, request); err != nil {
		return err
	}
	stream, err := pb.NewLocksClient(m.waits).ObserveLock(ctx, request)
	if err != nil {
		return translate(err, false)
	}
	for {
		message, err := stream.Recv()
		if err != nil {
			return err
		}
		responded()
		if revision := message.Header.GetRevision(); revision >= o.revision { // A new member may be behind.
			o.revision = revision
			o.report(message.Holder)
		}
	}
}

func (o *Observer) report(holder *pb.LockHolder) {
	if holder.GetToken() == o.token && holder.GetValueRevision() == o.valueRevision {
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
