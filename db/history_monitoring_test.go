package db

var monitoringHistory = []historyTopic{}
