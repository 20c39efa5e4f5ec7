// Handlers of requests about authentication and authorization.
#pragma once

#include "cmd/broker/api/request_context.h"
#include "wire/api_declarations.h"
#include "wire/base/reply.h"

namespace api {

void handle_sasl_handshake(RequestContext& context, wire::SaslHandshakeRequest request,
                           wire::Reply<wire::SaslHandshakeResponse> reply);
void handle_describe_acls(RequestContext& context, wire::DescribeAclsRequest request,
                          wire::Reply<wire::DescribeAclsResponse> reply);
void handle_create_acls(RequestContext& context, wire::CreateAclsRequest request,
                        wire::Reply<wire::CreateAclsResponse> reply);
void handle_delete_acls(RequestContext& context, wire::DeleteAclsRequest request,
                        wire::Reply<wire::DeleteAclsResponse> reply);
void handle_sasl_authenticate(RequestContext& context, wire::SaslAuthenticateRequest request,
                              wire::Reply<wire::SaslAuthenticateResponse> reply);
void handle_create_delegation_token(RequestContext& context,
                                    wire::CreateDelegationTokenRequest request,
                                    wire::Reply<wire::CreateDelegationTokenResponse> reply);
void handle_renew_delegation_token(RequestContext& context,
                                   wire::RenewDelegationTokenRequest request,
                                   wire::Reply<wire::RenewDelegationTokenResponse> reply);
void handle_expire_delegation_token(RequestContext& context,
                                    wire::ExpireDelegationTokenRequest request,
                                    wire::Reply<wire::ExpireDelegationTokenResponse> reply);
void handle_describe_delegation_token(RequestContext& context,
                                      wire::DescribeDelegationTokenRequest request,
                                      wire::Reply<wire::DescribeDelegationTokenResponse> reply);
void handle_describe_user_scram_credentials(
    RequestContext& context, wire::DescribeUserScramCredentialsRequest request,
    wire::Reply<wire::DescribeUserScramCredentialsResponse> reply);

}  // namespace api
