// An application that Store configures by xDS. `main SERVICE NAME [PORT...]` serves on the ports, and calls the service as instructed.
package main

import (
	"bufio"
	"context"
	"encoding/json"
	"fmt"
	"net"
	"os"
	"strings"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"
	xdscredentials "google.golang.org/grpc/credentials/xds"
	"google.golang.org/grpc/peer"
	"google.golang.org/grpc/status"
	"google.golang.org/grpc/xds"
	"google.golang.org/protobuf/types/known/emptypb"
	"google.golang.org/protobuf/types/known/wrapperspb"
)

func must[T any](made T, err error) T {
	if err != nil {
		panic(err)
	}
	return made
}

// Responds with the name of this instance, and with whether the call used TLS.
func who(_ any, ctx context.Context, read func(any) error, _ grpc.UnaryServerInterceptor) (any, error) {
	if err := read(&emptypb.Empty{}); err != nil {
		return nil, err
	}
	how := "plain"
	if from, known := peer.FromContext(ctx); known && from.AuthInfo != nil && from.AuthInfo.AuthType() == "tls" {
		how = "tls"
	}
	return wrapperspb.String(os.Args[2] + " " + how), nil
}

func serve(port string) {
	credentials := must(xdscredentials.NewServerCredentials(
		xdscredentials.ServerOptions{FallbackCreds: insecure.NewCredentials()}))
	server := must(xds.NewGRPCServer(grpc.Creds(credentials)))
	server.RegisterService(&grpc.ServiceDesc{
		ServiceName: "test.Names",
		HandlerType: (*any)(nil),
		Methods:     []grpc.MethodDesc{{MethodName: "Who", Handler: who}},
	}, struct{}{})
	panic(server.Serve(must(net.Listen("tcp", "0.0.0.0:"+port))))
}

func call(channel *grpc.ClientConn) string {
	ctx, cancel := context.WithTimeout(context.Background(), 20*time.Second)
	defer cancel()
	answer := &wrapperspb.StringValue{}
	if err := channel.Invoke(ctx, "/test.Names/Who", &emptypb.Empty{}, answer); err != nil {
		fmt.Fprintln(os.Stderr, err)
		return strings.ToUpper(status.Code(err).String())
	}
	return answer.Value
}

func main() {
	for _, port := range os.Args[3:] {
		go serve(port)
	}
	credentials := must(xdscredentials.NewClientCredentials(
		xdscredentials.ClientOptions{FallbackCreds: insecure.NewCredentials()}))
	channel := must(grpc.NewClient("xds:///"+os.Args[1], grpc.WithTransportCredentials(credentials)))
	lines := bufio.NewScanner(os.Stdin)
	for lines.Scan() {
		var order struct{ Until string }
		if err := json.Unmarshal(lines.Bytes(), &order); err != nil {
			panic(err)
		}
		answers := map[string]int{call(channel): 1}
		for _, err := os.Stat(order.Until); err != nil; _, err = os.Stat(order.Until) {
			answers[call(channel)]++
			time.Sleep(2 * time.Millisecond)
		}
		fmt.Println(string(must(json.Marshal(answers))))
	}
}
