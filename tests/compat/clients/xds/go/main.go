// Calls xds:///SERVICE as instructed on standard input, one JSON object per line, and reports which instances responded.
package main

import (
	"bufio"
	"context"
	"encoding/json"
	"fmt"
	"os"
	"sync"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"
	_ "google.golang.org/grpc/xds"
)

type order struct {
	Calls   int               `json:"calls"`
	AtOnce  int               `json:"at_once"`
	Seconds float64           `json:"seconds"`
	Method  string            `json:"method"`
	Headers map[string]string `json:"headers"`
	Timeout float64           `json:"timeout"`
}

// A codec that passes bytes through unchanged.
type raw struct{}

func (raw) Marshal(v any) ([]byte, error)      { return *v.(*[]byte), nil }
func (raw) Unmarshal(data []byte, v any) error { *v.(*[]byte) = append([]byte(nil), data...); return nil }
func (raw) Name() string                       { return "proto" }

// Formats status codes as the clients in other languages do.
var names = map[codes.Code]string{codes.Unavailable: "UNAVAILABLE", codes.DeadlineExceeded: "DEADLINE_EXCEEDED"}

func call(channel *grpc.ClientConn, o order) string {
	if o.Timeout == 0 {
		o.Timeout = 20
	}
	if o.Method == "" {
		o.Method = "Who"
	}
	ctx, cancel := context.WithTimeout(context.Background(), time.Duration(o.Timeout*float64(time.Second)))
	defer cancel()
	var in, out []byte
	err := channel.Invoke(metadata.NewOutgoingContext(ctx, metadata.New(o.Headers)), "/test.Names/"+o.Method, &in, &out,
		grpc.ForceCodec(raw{}))
	if err == nil {
		return string(out)
	}
	if name, known := names[status.Code(err)]; known {
		return name
	}
	return status.Code(err).String()
}

func now() float64 { return float64(time.Now().UnixMicro()) / 1e6 }

func main() {
	channel, err := grpc.NewClient("xds:///"+os.Args[1], grpc.WithTransportCredentials(insecure.NewCredentials()))
	if err != nil {
		panic(err)
	}
	lines := bufio.NewScanner(os.Stdin)
	for lines.Scan() {
		var o order
		if err := json.Unmarshal(lines.Bytes(), &o); err != nil {
			panic(err)
		}
		answers, first, last := map[string]int{}, map[string]float64{}, map[string]float64{}
		if o.Seconds > 0 {
			for end := now() + o.Seconds; now() < end; time.Sleep(2 * time.Millisecond) {
				answer := call(channel, o)
				answers[answer]++
				last[answer] = now()
				if answers[answer] == 1 {
					first[answer] = last[answer]
				}
			}
		} else {
			var lock sync.Mutex
			var lanes sync.WaitGroup
			left := make(chan bool, o.Calls)
			for i := 0; i < o.Calls; i++ {
				left <- true
			}
			close(left)
			for i := 0; i < max(1, o.AtOnce); i++ {
				lanes.Add(1)
				go func() {
					defer lanes.Done()
					for range left {
						answer := call(channel, o)
						lock.Lock()
						answers[answer]++
						lock.Unlock()
					}
				}()
			}
			lanes.Wait()
		}
		line, _ := json.Marshal(map[string]any{"answers": answers, "first": first, "last": last})
		fmt.Println(string(line))
	}
}
