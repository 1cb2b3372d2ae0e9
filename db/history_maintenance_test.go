package db

var maintenanceHistory = []historyTopic{}
