// The Election of etcd's own client. The service works until its session is done, and then ends.
//
//	sudo apt install etcd-server python3-etcd3 python3-yaml golang-go golang-etcd-server-dev
//	GO111MODULE=off GOPATH=/usr/share/gocode go build etcd-election.go
//	ringleader survey --store etcd --lease 5s --works 'processing batch' -- ./etcd-election
//
// The imports are those of etcd 3.4. Later versions have client/v3 in place of clientv3.
package main

import (
	"context"
	"fmt"
	"log"
	"os"
	"strings"
	"time"

	"go.etcd.io/etcd/clientv3"
	"go.etcd.io/etcd/clientv3/concurrency"
)

func main() {
	endpoints := []string{"localhost:2379"}
	if list := os.Getenv("ETCD_ENDPOINTS"); list != "" {
		endpoints = strings.Split(list, ",")
	}
	client, err := clientv3.New(clientv3.Config{Endpoints: endpoints, DialTimeout: 5 * time.Second})
	if err != nil {
		log.Fatal(err)
	}
	session, err := concurrency.NewSession(client, concurrency.WithTTL(5))
	if err != nil {
		log.Fatal(err)
	}

	name, _ := os.Hostname()
	if err := concurrency.NewElection(session, "/job").Campaign(context.Background(), name); err != nil {
		log.Fatal(err)
	}
	for batch := 1; ; batch++ {
		select {
		case <-session.Done():
			log.Fatal("the session has ended")
		case <-time.After(100 * time.Millisecond):
			fmt.Println("processing batch", batch)
		}
	}
}
