export declare const historyPrefix = 'rollcall/deploy/history/'
export declare const projectRecordsPrefix = 'rollcall/deploy/projects/'
export declare const lockPrefix = 'rollcall/deploy/locks/'
export declare const historyFormat = 1
export declare const historyLength = 50
declare const actions: readonly ['deployment', 'move', 'drain', 'restore', 'failover']
declare const results: readonly ['running', 'succeeded', 'finished', 'failed', 'interrupted']
export interface DeploymentShape {
  Project: string
  Action: (typeof actions)[number]
  By: string
  StartedAt: string
  EndedAt: string
  Result: (typeof results)[number]
  Reason: string
  Changes: ServiceChangeShape[]
}
export interface ServiceChangeShape {
  Service: string
  Before: ImagePlacementShape[]
  After: ImagePlacementShape[]
  Attempted: ImagePlacementShape[]
}
export interface ImagePlacementShape {
  Image: string
  ImageID: string
  Hosts: string[]
}
export declare const imagesOf: ({ Before, After, Attempted }: ServiceChangeShape) => ImagePlacementShape[]
export declare const hostsOfChange: (change: ServiceChangeShape) => string[]
export declare function parseDeployment(project: string, value: string): DeploymentShape | undefined
export declare function shownReason(message: unknown): string
