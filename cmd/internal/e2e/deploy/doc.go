// Package deploy tests the container image and the files in docs/deploy. Run it with make test-deploy.
//
// The tests use no container engine, Kubernetes or running systemd. They check each file with its own tool, and then
// run the image with the command, environment, user, volumes and addresses that the file names. They have their own
// network and mount namespaces, so that they can use those addresses unchanged and reach nothing outside.
package deploy
