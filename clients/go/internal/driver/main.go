// Command driver runs the scenario protocol of clients/README.md on the client's public API.
package main

import (
	"bufio"
	"context"
	"errors"
	"log"
	"os"
	"strconv"
	"strings"
	"sync"
	"time"

	"store.dev/store"
)

var (
	output   = log.New(os.Stdout, "", 0)
	requests sync.Map // By id.
)

// request is a line of the input, and the resource that it has opened.
type request struct {
	client *store.Client
	id     string
	args   []string
	cancel context.CancelFunc

	mu       sync.Mutex
	resource any
	resumed  chan struct{} // Not nil while the listener is stalled.
}

func main() {
	client, err := store.New()
	if err != nil {
		log.Fatal(err)
	}
	defer client.Close()
	input := bufio.NewScanner(os.Stdin)
	input.Buffer(nil, 8<<20)
	for input.Scan() {
		words := strings.Split(input.Text(), " ")
		if len(words) < 2 || commands[words[1]] == nil {
			log.Fatalf("unknown request %q", input.Text())
		}
		ctx, cancel := context.WithCancel(context.Background())
		r := &request{client: client, id: words[0], args: words[2:], cancel: cancel}
		requests.Store(r.id, r)
		go func() { r.respond(commands[words[1]](r, ctx)) }()
	}
	if err := input.Err(); err != nil {
		log.Fatal(err)
	}
}

func (r *request) print(kind string, words ...any) {
	output.Println(append([]any{r.id, kind}, words...)...)
}

func (r *request) respond(result []any, err error) {
	if err == nil {
		r.print("ok", result...)
		return
	}
	outcome := "definite"
	if errors.Is(err, store.ErrOutcomeUnknown) {
		outcome = "unknown"
	}
	r.print("error", code(err), outcome, strings.ReplaceAll(err.Error(), "\n", " "))
}

func code(err error) store.Code {
	failure, ok := errors.AsType[*store.Error](err)
	if !ok {
		log.Fatalf("not an error of the client: %v", err)
	}
	return failure.Code
}

func (r *request) number(index int) int64 {
	number, err := strconv.ParseInt(r.args[index], 10, 64)
	if err != nil {
		log.Fatal(err)
	}
	return number
}

func (r *request) duration(index int) time.Duration {
	return time.Duration(r.number(index)) * time.Millisecond
}

// target returns the request that the first argument names.
func (r *request) target() *request {
	target, ok := requests.Load(r.args[0])
	if !ok {
		log.Fatalf("unknown id %q", r.args[0])
	}
	return target.(*request)
}

func (r *request) keep(resource any) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.resource = resource
}

func (r *request) kept() any {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.resource
}

func (r *request) setStalled(stalled bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if stalled && r.resumed == nil {
		r.resumed = make(chan struct{})
	} else if !stalled && r.resumed != nil {
		close(r.resumed)
		r.resumed = nil
	}
}

// event prints an event, once the listener is not stalled.
func (r *request) event(kind string, words ...any) {
	r.mu.Lock()
	resumed := r.resumed
	r.mu.Unlock()
	if resumed != nil {
		<-resumed
	}
	r.print(kind, words...)
}

func (r *request) reportFailure(err error) {
	if !errors.Is(err, store.ErrClosed) {
		r.print("failed", code(err))
	}
}

func (r *request) reportLoss(held context.Context) {
	context.AfterFunc(held, func() {
		if !errors.Is(context.Cause(held), store.ErrClosed) {
			r.print("lost")
		}
	})
}

// listen passes each value of a stream to the listener.
func listen[T any](r *request, next func(context.Context) (T, error), listener func(T)) {
	for {
		value, err := next(context.Background())
		if err != nil {
			r.reportFailure(err)
			return
		}
		listener(value)
	}
}
