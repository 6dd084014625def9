projects with the same sites or names are one problem for each pair:
  - 'Projects shop and staging both have the site shop.test, the Traefik router "web" and the Traefik service "web". Visitors can reach the wrong project, or no project. Give one project other names in its labels, and deploy it again. If both are meant to answer the same requests, add the label rollcall.share-names: "true" to both services.'
projects with the same sites or names include projects with the same SERVICE_NAME:
  - 'Projects blog and shop both have the service name "api". A DNS query can return either project. Give one project other names in its labels, and deploy it again. If both are meant to answer the same requests, add the label rollcall.share-names: "true" to both services.'
