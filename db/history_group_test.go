package db

var groupHistory = []historyTopic{}
