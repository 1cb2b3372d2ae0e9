package db

var kafkaHistory = []historyTopic{}
