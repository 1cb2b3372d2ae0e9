// Command image writes Regent's container image as an OCI archive, without a container engine. Run it through
// "make image". The image must match the one that docs/deploy/Dockerfile builds.
package main

import (
	"errors"
	"flag"
	"fmt"
	"os"
)

// options are the inputs of an image. The same inputs give the same bytes.
type options struct {
	program  string // a static Linux build of cmd/regent
	zoneinfo string // lib/time/zoneinfo.zip of the Go installation
	arch     string
	version  string
	output   string
}

func main() {
	var o options
	flag.StringVar(&o.program, "program", "", "static Linux build of regent")
	flag.StringVar(&o.zoneinfo, "zoneinfo", "", "zip file of time zones")
	flag.StringVar(&o.arch, "arch", "", "the program's GOARCH")
	flag.StringVar(&o.version, "version", "", "tag of the image")
	flag.StringVar(&o.output, "output", "", "archive to write")
	flag.Parse()
	if err := run(o); err != nil {
		fmt.Fprintln(os.Stderr, "image:", err)
		os.Exit(1)
	}
}

func run(o options) error {
	if o.program == "" || o.zoneinfo == "" || o.arch == "" || o.version == "" || o.output == "" {
		return errors.New("-program, -zoneinfo, -arch, -version and -output are required")
	}
	image, err := newImage(o)
	if err != nil {
		return err
	}
	return writeArchive(o.output, o.version, image)
}
