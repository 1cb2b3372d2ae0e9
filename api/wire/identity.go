package wire

// Me describes the caller to a console, as the administrator of a single cluster.
type Me struct {
	UserID          string      `json:"user_id" example:"standalone"`
	Email           *string     `json:"email" nullable:"true"`
	TenantSlug      string      `json:"tenant_slug" example:"local"`
	IsOperator      bool        `json:"is_operator"`
	OperatorEnabled bool        `json:"operator_enabled"`
	OperatorLive    bool        `json:"operator_live"`
	ActingCluster   MyCluster   `json:"acting_cluster"`
	Clusters        []MyCluster `json:"clusters"`
	ActHeader       string      `json:"act_cluster_header" example:"x-queen-act-cluster"`
	Role            string      `json:"role" example:"admin"`
	Cluster         *string     `json:"cluster" nullable:"true"`
	Standalone      bool        `json:"standalone"`
}

// MyCluster is the one server.
type MyCluster struct {
	ID         string `json:"id"`
	Slug       string `json:"slug" example:"local"`
	Role       string `json:"role,omitempty" example:"admin"`
	TenantSlug string `json:"tenant_slug,omitempty" example:"local"`
	TenantID   string `json:"tenant_id,omitempty"`
	Status     string `json:"status,omitempty" example:"active"`
	CellSlug   string `json:"cell_slug,omitempty" example:"local"`
}

// LoggedOut is the response to a logout.
type LoggedOut struct {
	OK bool `json:"ok"`
}

// Identity describes the caller of a request.
type Identity struct {
	AuthRequired bool     `json:"authRequired" doc:"Whether the server requires a token."`
	Subject      *string  `json:"subject" nullable:"true" doc:"The token's subject or the API key's name."`
	Roles        []string `json:"roles" doc:"admin, read-write, read-only or write-only. Without authentication, admin."`
	AccessLevels []string `json:"accessLevels" doc:"The access levels of the routes that these roles may call."`
	Tenant       string   `json:"tenant" format:"uuid"`
	ServerWide   bool     `json:"serverWide" doc:"Whether the caller may use routes that cover all tenants."`
}
