//go:build unix

// Command bench compares a get through the client with one through the bare stub. The script bench starts its node.
package main

import (
	"context"
	"flag"
	"fmt"
	"io"
	"log"
	"os"
	"runtime"
	"slices"
	"strings"
	"syscall"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials"

	"store.dev/store"
	"store.dev/store/storev1"
)

const (
	key     = "bench"
	timeout = 5 * time.Second
	batch   = 100
)

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}

type bearer map[string]string

func (b bearer) GetRequestMetadata(context.Context, ...string) (map[string]string, error) {
	return b, nil
}

func (bearer) RequireTransportSecurity() bool { return true }

// openStub uses the client's flow control windows. gRPC's automatic tuning would cost the stub a ping for each call.
func openStub() (get func(), _ io.Closer) {
	token := must(os.ReadFile(strings.TrimPrefix(os.Getenv("STORE_TOKEN"), "@")))
	conn := must(grpc.NewClient("passthrough:///"+os.Getenv("STORE_ENDPOINTS"),
		grpc.WithTransportCredentials(must(credentials.NewClientTLSFromFile(os.Getenv("STORE_CA"), ""))),
		grpc.WithPerRPCCredentials(bearer{"authorization": "Bearer " + strings.TrimSpace(string(token))}),
		grpc.WithInitialWindowSize(1<<20), grpc.WithInitialConnWindowSize(4<<20)))
	stub := storev1.NewKVClient(conn)
	return func() {
		ctx, cancel := context.WithTimeout(context.Background(), timeout)
		defer cancel()
		must(stub.Get(ctx, &storev1.GetRequest{Namespace: "default", Key: []byte(key)}))
	}, conn
}

func openClient() (get func(), _ io.Closer) {
	client := must(store.New(store.WithTimeout(timeout)))
	return func() {
		entry, _, err := client.Get(context.Background(), key)
		must(entry, err)
	}, client
}

func cpuTime() time.Duration {
	var usage syscall.Rusage
	must(0, syscall.Getrusage(syscall.RUSAGE_SELF, &usage))
	return time.Duration(usage.Utime.Nano() + usage.Stime.Nano())
}

// compare alternates batches of the two operations. CPU time is a mean, so that it includes garbage collection.
func compare(name string, rounds, size int, stub, client func()) {
	var latencies [2][]time.Duration
	var cpu [2]time.Duration
	for round := range rounds {
		for _, side := range []int{round % 2, 1 - round%2} {
			operation, before := []func(){stub, client}[side], cpuTime()
			for range size {
				start := time.Now()
				operation()
				latencies[side] = append(latencies[side], time.Since(start))
			}
			cpu[side] += cpuTime() - before
		}
	}
	count := rounds * size
	slices.Sort(latencies[0])
	slices.Sort(latencies[1])
	report(name+", median latency", latencies[0][count/2], latencies[1][count/2])
	report(name+", CPU time", cpu[0]/time.Duration(count), cpu[1]/time.Duration(count))
}

func report(name string, stub, client time.Duration) {
	fmt.Printf("%-22s %10.1f %10.1f %6.2f\n", name, stub.Seconds()*1e6, client.Seconds()*1e6, float64(client)/float64(stub))
}

// cold returns an operation that connects, gets the key once, and disconnects.
func cold(open func() (func(), io.Closer)) func() {
	return func() {
		get, conn := open()
		get()
		conn.Close()
	}
}

func main() {
	rounds := flag.Int("rounds", 200, "each round has one cold get and 100 warm gets for each side")
	flag.Parse()
	if *rounds < 1 || *rounds > 100_000 || os.Getenv("STORE_TEST_NODE") == "" {
		log.Fatal("usage: clients/go/bench [-rounds 1..100000]")
	}
	writer := must(store.New())
	must(writer.Put(context.Background(), key, make([]byte, 100)))
	writer.Close()
	stub, stubConn := openStub()
	defer stubConn.Close()
	client, clientConn := openClient()
	defer clientConn.Close()
	for range *rounds * batch / 2 { // A slow node would hide the client's cost, so let its JIT compiler finish.
		stub()
		client()
	}
	fmt.Printf("%s, grpc-go %s, TLS and a token, 100-byte value, %d rounds\n", runtime.Version(), grpc.Version, *rounds)
	fmt.Printf("%-22s %10s %10s %6s\n", "", "stub µs", "client µs", "ratio")
	compare("warm", *rounds, batch, stub, client)
	compare("cold", *rounds, 1, cold(openStub), cold(openClient))
}
