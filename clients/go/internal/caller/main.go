// Command caller passes each request on to the service pay, for FailoverLoadIT. Usage: caller PORT
package main

import (
	"context"
	"io"
	"log"
	"net/http"
	"os"

	"store.dev/store"
)

func main() {
	client, err := store.New()
	if err != nil {
		log.Fatal(err)
	}
	pay, err := client.SubscribeService(context.Background(), "pay")
	if err != nil {
		log.Fatal(err)
	}
	log.Fatal(http.ListenAndServe("127.0.0.1:"+os.Args[1], http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		var response *http.Response
		err := pay.Call(r.Context(), func(instance store.Instance) (err error) {
			response, err = http.Post("http://"+instance.HostPort()+"/", "", nil)
			return err
		})
		if err != nil {
			http.Error(w, err.Error(), http.StatusBadGateway)
			return
		}
		defer response.Body.Close()
		w.WriteHeader(response.StatusCode)
		_, _ = io.Copy(w, response.Body)
	})))
}
